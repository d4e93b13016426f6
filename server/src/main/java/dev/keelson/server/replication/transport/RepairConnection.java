package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Ping;
import dev.keelson.api.peer.SnapshotResult;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import dev.keelson.storage.snapshot.SnapshotSource;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A connection on which a peer fetches a snapshot for its repair. Belongs to the event loop. */
final class RepairConnection implements RepairRequest {
  /** The peer responds only between two writes to its disk. */
  private static final int SILENCE_FACTOR = 8;

  private final TransportContext context;
  private final Executor readThread;
  private final FrameConnection connection;
  private final long peer;
  private @Nullable SnapshotTransfer transfer;

  RepairConnection(
      TransportContext context, Executor readThread, FrameConnection connection, long peer) {
    this.context = context;
    this.readThread = readThread;
    this.connection = connection;
    this.peer = peer;
  }

  @Override
  public void send(SnapshotSource source, TransferListener listener) {
    var order = new SnapshotTransfer.Order(peer, 0, source, listener);
    if (!context.onLoop(() -> start(order))) {
      source.close();
      listener.failed("this member is stopping");
    }
  }

  private void start(SnapshotTransfer.Order order) {
    transfer = new SnapshotTransfer(order, context, readThread, () -> {});
    if (connection.isOpen()) {
      transfer.offer(connection);
    } else {
      transfer.fail("the peer closed the connection");
    }
  }

  @Override
  public void refuse(String reason) {
    var result = SnapshotResult.newBuilder().setFailure(reason).build();
    var unused = context.onLoop(() -> connection.send(FrameKind.SNAPSHOT_RESULT, result));
  }

  void tick() {
    if (connection.isSilent(SILENCE_FACTOR * context.config().timing().silentTicks())) {
      connection.close(Cause.SILENT, "timed out waiting for a progress report");
    } else {
      connection.send(FrameKind.PING, Ping.getDefaultInstance());
    }
  }

  void onFrame(FrameKind kind, ByteBuf body) throws FrameException {
    if (transfer != null) {
      transfer.onFrame(connection, kind, body);
    }
  }

  void onWritable() {
    if (transfer != null) {
      transfer.onWritable(connection);
    }
  }

  void onClosed(DisconnectReason reason) {
    if (transfer != null) {
      transfer.fail(reason.cause() + ": " + reason.detail());
    }
  }
}
