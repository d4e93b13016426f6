package dev.keelson.cli.up;

import dev.keelson.tls.TlsSockets;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Asks a member for its status over a socket: an HTTP client or gRPC would take longer to load than
 * the whole cluster to start.
 */
final class StatusProbe {
  private static final int MAX_ANSWER_BYTES = 64 << 10;
  private static final Pattern ALARM = Pattern.compile("ALARM (\\w+)");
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

  /** The member's answer to {@code Maintenance.Status}; empty if none comes in time. */
  Optional<MemberStatus> status(int port) {
    return call(port, "/etcdserverpb.Maintenance/Status", new byte[0]).map(StatusProbe::parse);
  }

  /** The response message of a unary call; empty if none comes in time. */
  private Optional<byte[]> call(int port, String path, byte[] message) {
    try (var socket = connect(port)) {
      OutputStream out = socket.getOutputStream();
      out.write(UnaryCall.request(path, message));
      out.flush();
      return UnaryCall.answer(new DataInputStream(socket.getInputStream()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private Socket connect(int port) throws IOException {
    var socket = new Socket();
    try {
      socket.setSoTimeout(timeoutMillis);
      socket.setTcpNoDelay(true);
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral(ClusterPlan.HOST), port), timeoutMillis);
      return tls.isPresent() ? tls.get().over(socket, ClusterPlan.HOST, port) : socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Parses a StatusResponse: header 1 (member_id 2), leader 4, raftTerm 6. */
  static MemberStatus parse(byte[] message) {
    var header = new ProtoFields(new byte[0]);
    long leader = 0;
    long term = 0;
    var fields = new ProtoFields(message);
    while (fields.next()) {
      switch (fields.number()) {
        case 1 -> header = new ProtoFields(fields.bytes());
        case 4 -> leader = fields.varint();
        case 6 -> term = fields.varint();
        default -> {}
      }
    }
    long memberId = 0;
    while (header.next()) {
      memberId = header.number() == 2 ? header.varint() : memberId;
    }
    return new MemberStatus(memberId, leader, term);
  }
}
