package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Refusal;
import dev.keelson.api.peer.SnapshotBegin;
import dev.keelson.api.peer.SnapshotProgress;
import dev.keelson.api.peer.SnapshotResult;
import dev.keelson.api.peer.SnapshotResume;
import dev.keelson.raft.Bytes;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.tls.TlsContexts;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Receives a snapshot from any peer, for a repair (ADR 33). It blocks, and needs neither a store
 * nor a leader. The sink is called on the caller's thread.
 *
 * @param isWanted is polled at least once per second
 */
public record SnapshotFetch(ServerIdentity self, SnapshotSink sink, BooleanSupplier isWanted) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The peer pings once per second while it reads and verifies its whole store. */
  private static final int MAX_PINGS_BEFORE_OFFER = 600;

  /**
   * Returns once the sink has everything, and leaves {@link SnapshotSink#complete} to the caller.
   */
  public void from(long peer, String peerUrl, Optional<TlsContexts> tls, Origin origin)
      throws IOException {
    var url = PeerUrl.parse(peerUrl).orElseThrow(() -> new IOException("invalid peer URL"));
    try (var socket = PeerSocket.open(url, tls, origin, TIMEOUT)) {
      socket.send(FrameKind.HELLO, Handshake.identify(self, peer, Hello.Purpose.REPAIR).build());
      var greeting = socket.receive();
      if (greeting.kind() == FrameKind.REFUSAL) {
        throw new IOException(Frames.parse(greeting.body(), Refusal::parseFrom).getDetail());
      }
      if (greeting.kind() != FrameKind.WELCOME) {
        throw new FrameException("unexpected frame " + greeting.kind());
      }
      receive(peer, socket);
    } catch (EOFException e) {
      throw new IOException("the peer closed the connection", e);
    }
  }

  private void receive(long peer, PeerSocket socket) throws IOException {
    boolean hasBegun = false;
    for (int pings = 0; isWanted.getAsBoolean(); ) {
      var frame = socket.receive();
      switch (frame.kind()) {
        case PING -> {
          if (!hasBegun && ++pings > MAX_PINGS_BEFORE_OFFER) {
            throw new IOException("the peer did not create a snapshot within 10 minutes");
          }
        }
        case SNAPSHOT_BEGIN -> {
          hasBegun = true;
          var manifest = Frames.parse(frame.body(), SnapshotBegin::parseFrom).getManifest();
          var next = sink.begin(peer, Bytes.wrap(manifest.toByteArray()));
          socket.send(
              FrameKind.SNAPSHOT_RESUME,
              SnapshotResume.newBuilder()
                  .setFile(next.fileIndex())
                  .setOffset(next.offset())
                  .build());
        }
        case SNAPSHOT_CHUNK -> sink.accept(SnapshotFrames.readChunk(frame.body()));
        case SNAPSHOT_END -> {
          socket.send(
              FrameKind.SNAPSHOT_RESULT, SnapshotResult.newBuilder().setDelivered(true).build());
          return;
        }
        case SNAPSHOT_RESULT ->
            throw new IOException(
                Frames.parse(frame.body(), SnapshotResult::parseFrom).getFailure());
        default -> throw new FrameException("unexpected frame " + frame.kind());
      }
      socket.send(FrameKind.SNAPSHOT_PROGRESS, SnapshotProgress.getDefaultInstance());
    }
    throw new IOException("the repair was canceled");
  }
}
