package dev.keelson.cli.up;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.net.TcpOptions;
import dev.keelson.client.Transport.KeepAlive;
import dev.keelson.client.socket.SocketTransport;
import dev.keelson.tls.TlsSockets;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** Asks a member for its health and status, over a new connection each time. */
final class StatusProbe {
  private static final int MAX_ANSWER_BYTES = 64 << 10;
  private static final Pattern ALARM = Pattern.compile("ALARM (\\w+)");
  private static final KeepAlive KEEP_ALIVE =
      new KeepAlive(Duration.ofMinutes(1), Duration.ofMinutes(1));

  private final int timeoutMillis;
  private final Optional<TlsSockets> tls;

  /**
   * For all members of a cluster.
   *
   * @param tls empty for members without
   */
  StatusProbe(int timeoutMillis, Optional<TlsSockets> tls) {
    this.timeoutMillis = timeoutMillis;
    this.tls = tls;
  }

  /**
   * Whether the member serves: {@code /health} runs a linearizable read. A member with an alarm
   * serves reads, too.
   */
  boolean isHealthy(int port) {
    return get(port, "/health?exclude=NOSPACE&exclude=CORRUPT").startsWith("HTTP/1.1 200");
  }

  /** The alarm that keeps the cluster from accepting writes; empty if there is none. */
  Optional<String> alarm(int port) {
    var alarm = ALARM.matcher(get(port, "/health"));
    return alarm.find() ? Optional.of(alarm.group(1)) : Optional.empty();
  }

  /** The whole answer; empty if none comes in time. */
  private String get(int port, String path) {
    String request =
        "GET %s HTTP/1.1\r\nHost: %s:%s\r\nConnection: close\r\n\r\n"
            .formatted(path, ClusterPlan.HOST, Integer.toString(port));
    try (var socket = connect(port)) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      byte[] answer = socket.getInputStream().readNBytes(MAX_ANSWER_BYTES);
      return new String(answer, StandardCharsets.US_ASCII);
    } catch (IOException e) {
      return "";
    }
  }

  /** The member's response to {@code Maintenance.Status}; empty if none arrives in time. */
  Optional<MemberStatus> status(int port) {
    var timeout = Duration.ofMillis(timeoutMillis);
    try (var transport =
        tls.isPresent()
            ? new SocketTransport(timeout, tls.get()::over)
            : new SocketTransport(timeout)) {
      var channel = transport.connect(ClusterPlan.HOST + ":" + port, KEEP_ALIVE);
      try {
        var call = channel.newCall(MaintenanceGrpc.getStatusMethod(), CallOptions.DEFAULT);
        var status =
            ClientCalls.futureUnaryCall(call, StatusRequest.getDefaultInstance())
                .get(timeoutMillis, TimeUnit.MILLISECONDS);
        return Optional.of(
            new MemberStatus(
                status.getHeader().getMemberId(), status.getLeader(), status.getRaftTerm()));
      } finally {
        channel.shutdownNow();
      }
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private Socket connect(int port) throws IOException {
    var socket = new Socket();
    try {
      socket.setSoTimeout(timeoutMillis);
      TcpOptions.preferNoDelay(socket);
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral(ClusterPlan.HOST), port), timeoutMillis);
      return tls.isPresent() ? tls.get().over(socket, ClusterPlan.HOST, port) : socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }
}
