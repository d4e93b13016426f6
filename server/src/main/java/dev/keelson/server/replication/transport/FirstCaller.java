package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import dev.keelson.server.support.log.LogLimiter;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on the peer URLs of a process that is no member yet, until a member of a cluster calls.
 */
public final class FirstCaller implements FrameHandler {
  /** In place of a cluster ID: the caller may belong to any cluster. */
  public static final long ANY_CLUSTER = 0;

  private static final Logger log = LoggerFactory.getLogger(FirstCaller.class);

  private final long clusterId;
  private final CompletableFuture<List<String>> peerUrls = new CompletableFuture<>();

  private FirstCaller(long clusterId) {
    this.clusterId = clusterId;
  }

  /**
   * Returns the peer URLs that the caller claims, unverified; none if nobody called in time.
   *
   * @throws IOException if a listen URL cannot be bound
   */
  public static List<String> await(TransportConfig config, long clusterId, Duration timeout)
      throws IOException {
    var caller = new FirstCaller(clusterId);
    var security = new LinkSecurity(0, config.tls(), new LogLimiter(new SystemClock()));
    try (var sockets =
        new Sockets(
            security, (thread, bug) -> log.error("thread={} failed", thread.getName(), bug))) {
      for (String url : config.listenUrls()) {
        sockets.listen(url, config, unused -> caller);
      }
      return caller
          .peerUrls
          .completeOnTimeout(List.of(), timeout.toNanos(), TimeUnit.NANOSECONDS)
          .join();
    }
  }

  @Override
  public void onOpen(FrameConnection connection) {}

  @Override
  public void onFrame(FrameConnection connection, FrameKind kind, ByteBuf body) throws IOException {
    if (kind == FrameKind.HELLO) {
      var hello = Frames.parse(body, Hello::parseFrom);
      // A member that is still joining does not know its URLs, and must not hide other callers.
      if (hello.getMagic() == Handshake.MAGIC
          && hello.getPeerUrlsCount() > 0
          && (clusterId == ANY_CLUSTER || hello.getClusterId() == clusterId)) {
        peerUrls.complete(List.copyOf(hello.getPeerUrlsList()));
      }
    }
    connection.close(Cause.STRANGER, "this member has not started yet");
  }

  @Override
  public void onWritable(FrameConnection connection) {}

  @Override
  public void onClosed(FrameConnection connection, DisconnectReason reason) {}
}
