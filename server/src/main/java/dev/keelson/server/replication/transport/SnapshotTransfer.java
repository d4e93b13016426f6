package dev.keelson.server.replication.transport;

import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Ping;
import dev.keelson.api.peer.SnapshotBegin;
import dev.keelson.api.peer.SnapshotEnd;
import dev.keelson.api.peer.SnapshotResult;
import dev.keelson.api.peer.SnapshotResume;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import dev.keelson.storage.snapshot.ChunkPosition;
import dev.keelson.storage.snapshot.SnapshotManifest;
import dev.keelson.storage.snapshot.SnapshotSource;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One snapshot on its way to one peer, over as many connections as it takes. Belongs to the event
 * loop; files are read on a thread of their own, one chunk ahead, so that memory stays bounded
 * whatever the speed of the network.
 */
final class SnapshotTransfer implements FrameHandler {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPeerTransport.class);

  /** Connections in a row that brought the snapshot no further. */
  private static final int MAX_FRUITLESS = 20;

  private final Order order;
  private final TransportContext context;
  private final Executor readThread;
  private final Runnable whenOver;
  private final DialBackoff backoff;
  private final SnapshotManifest manifest;
  private State state = new State.Queued();
  private ChunkPosition next;
  private long furthestBytes;
  private boolean reading;
  private boolean pausing;
  private long mayReadAtNanos;
  private int attempts;
  private int fruitless;
  private String trouble = "no connection";

  /** What was asked for. */
  record Order(long peer, long term, SnapshotSource source, TransferListener listener) {}

  private enum Phase {
    OFFERED,
    STREAMING,
    ENDED
  }

  private sealed interface State {
    record Queued() implements State {}

    record Resting(ScheduledFuture<?> retry) implements State {}

    record Dialling(Dial dial) implements State {}

    record Linked(FrameConnection connection, Phase phase) implements State {}

    record Over() implements State {}
  }

  SnapshotTransfer(Order order, TransportContext context, Executor readThread, Runnable whenOver) {
    this.order = order;
    this.context = context;
    this.readThread = readThread;
    this.whenOver = whenOver;
    this.backoff = new DialBackoff(context.config().timing(), context.random());
    this.manifest = order.source().manifest();
    this.next = manifest.first();
    this.mayReadAtNanos = context.clock().nanoTime();
  }

  long peer() {
    return order.peer();
  }

  boolean isOver() {
    return state instanceof State.Over;
  }

  void start() {
    LOG.info(
        "snapshot transfer started member={} peer={} files={} bytes={}",
        Handshake.hex(context.self().memberId()),
        Handshake.hex(peer()),
        manifest.files().size(),
        manifest.totalBytes());
    dial();
  }

  void fail(String reason) {
    end(false, reason);
  }

  void tick() {
    if (state instanceof State.Dialling(var dial)) {
      dial.tick();
    } else if (state instanceof State.Linked(var connection, var unused)) {
      if (connection.isSilent(context.config().timing().silentTicks())) {
        connection.close(Cause.SILENT, "timed out waiting for a progress report");
      } else {
        connection.send(FrameKind.PING, Ping.getDefaultInstance());
      }
    }
  }

  // ---- The connection ---------------------------------------------------------------------------

  private void dial() {
    var urls = context.members().get().find(peer()).map(Member::peerUrls).orElse(List.of());
    var dial = new Dial(context, peer(), urls, Hello.Purpose.SNAPSHOT, this::onDialled);
    state = new State.Dialling(dial);
    dial.start(attempts++);
  }

  private void onDialled(Dial.Result result) {
    switch (result) {
      case Dial.Connected connected -> {
        connected.connection().handTo(this);
        offer(connected.connection());
      }
      case Dial.Refused(var refusal) -> retry("refused: " + refusal.getDetail(), true);
      case Dial.Rejected(var refusal) -> retry("refused: " + refusal.getDetail(), true);
      case Dial.Failed failed -> retry(failed.reason().detail(), false);
    }
  }

  @Override
  public void onOpen(FrameConnection connection) {}

  @Override
  public void onClosed(FrameConnection connection, DisconnectReason reason) {
    if (state instanceof State.Linked(var current, var unused) && current == connection) {
      retry(reason.cause() + ": " + reason.detail(), false);
    }
  }

  private void retry(String reason, boolean refused) {
    trouble = reason;
    fruitless++;
    if (fruitless > MAX_FRUITLESS) {
      fail(trouble);
    } else {
      long millis = backoff.nextMillis(refused);
      state = new State.Resting(context.after(millis, this::dial));
    }
  }

  @Override
  public void onFrame(FrameConnection connection, FrameKind kind, ByteBuf body)
      throws FrameException {
    if (!(state instanceof State.Linked(var unused, var phase))) {
      return;
    }
    if (phase == Phase.OFFERED && kind == FrameKind.SNAPSHOT_RESUME) {
      onResume(connection, Frames.parse(body, SnapshotResume::parseFrom));
    } else if (kind == FrameKind.SNAPSHOT_RESULT) {
      onResult(Frames.parse(body, SnapshotResult::parseFrom));
    } else if (kind != FrameKind.SNAPSHOT_PROGRESS) {
      throw new FrameException("unexpected frame " + kind);
    }
  }

  /** Starts on a connection whose handshake is complete. */
  void offer(FrameConnection connection) {
    state = new State.Linked(connection, Phase.OFFERED);
    var list = manifest.encode();
    connection.send(
        FrameKind.SNAPSHOT_BEGIN,
        SnapshotBegin.newBuilder()
            .setTerm(order.term())
            .setManifest(
                UnsafeByteOperations.unsafeWrap(
                    list.backingArray(), list.backingOffset(), list.length()))
            .build());
  }

  private void onResume(FrameConnection connection, SnapshotResume resume) throws FrameException {
    var position = new ChunkPosition(resume.getFile(), resume.getOffset());
    if (!manifest.contains(position)) {
      throw new FrameException(
          "cannot resume the snapshot at offset "
              + resume.getOffset()
              + " of file "
              + resume.getFile());
    }
    next = manifest.normalized(position);
    long there = manifest.bytesBefore(position);
    if (there > furthestBytes) {
      furthestBytes = there;
      fruitless = 0;
      backoff.succeeded();
    }
    state = new State.Linked(connection, Phase.STREAMING);
    pump();
  }

  private void onResult(SnapshotResult result) {
    end(result.getDelivered(), result.getFailure());
  }

  // ---- The bytes --------------------------------------------------------------------------------

  @Override
  public void onWritable(FrameConnection connection) {
    pump();
  }

  /** Reads the next chunk, if the network has room and the pace allows it. */
  private void pump() {
    if (!(state instanceof State.Linked(var connection, var phase))
        || phase != Phase.STREAMING
        || reading
        || pausing
        || !connection.isWritable()) {
      return;
    }
    if (manifest.isEnd(next)) {
      state = new State.Linked(connection, Phase.ENDED);
      connection.send(FrameKind.SNAPSHOT_END, SnapshotEnd.getDefaultInstance());
      return;
    }
    long waitNanos = mayReadAtNanos - context.clock().nanoTime();
    if (waitNanos > 0) {
      pausing = true;
      long waitMillis = TimeUnit.NANOSECONDS.toMillis(waitNanos) + 1;
      var unused = context.after(waitMillis, this::afterPause);
      return;
    }
    reading = true;
    var position = next;
    int length = manifest.chunkLength(position, SnapshotFrames.CHUNK_BYTES);
    readThread.execute(() -> read(connection, position, length));
  }

  private void afterPause() {
    pausing = false;
    pump();
  }

  /** On the reading thread. */
  private void read(FrameConnection connection, ChunkPosition position, int length) {
    var frame = ByteBufAllocator.DEFAULT.directBuffer(length + SnapshotFrames.CHUNK_OVERHEAD);
    try {
      SnapshotFrames.writeChunk(frame, order.source(), position, length);
    } catch (IOException e) {
      frame.release();
      context.onLoop(() -> fail("failed to read the snapshot: " + e.getMessage()));
      return;
    }
    if (!context.onLoop(() -> send(connection, position, length, frame))) {
      frame.release();
    }
  }

  private void send(FrameConnection connection, ChunkPosition position, int length, ByteBuf frame) {
    reading = false;
    boolean current =
        state instanceof State.Linked(var now, var phase)
            && now == connection
            && phase == Phase.STREAMING;
    if (current) {
      connection.write(frame);
      connection.flush();
      next = manifest.after(position, length);
      slowDown(length);
    } else {
      frame.release(); // the connection broke meanwhile: the receiver will name the next position
    }
    pump();
  }

  private void slowDown(long bytes) {
    long bytesPerSecond = context.config().snapshotBytesPerSecond();
    if (bytesPerSecond > 0) {
      long now = context.clock().nanoTime();
      long from = mayReadAtNanos - now > 0 ? mayReadAtNanos : now;
      mayReadAtNanos = from + bytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
    }
  }

  // ---- The end ----------------------------------------------------------------------------------

  private void end(boolean delivered, String reason) {
    var before = state;
    if (before instanceof State.Over) {
      return;
    }
    state = new State.Over();
    switch (before) {
      case State.Resting(var retry) -> retry.cancel(false);
      case State.Linked(var connection, var unused) -> connection.close(Cause.SHUT_DOWN, "");
      case State.Queued unused -> {}
      case State.Dialling(var dial) -> dial.cancel();
      case State.Over unused -> {}
    }
    LOG.info(
        "snapshot transfer finished member={} peer={} delivered={} reason=\"{}\"",
        Handshake.hex(context.self().memberId()),
        Handshake.hex(peer()),
        delivered,
        reason);
    readThread.execute(order.source()::close);
    whenOver.run();
    if (delivered) {
      order.listener().delivered();
    } else {
      order.listener().failed(reason);
    }
  }
}
