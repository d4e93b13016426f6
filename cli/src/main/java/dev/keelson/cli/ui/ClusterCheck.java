package dev.keelson.cli.ui;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.Security;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.ProtocolException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * Keeps {@code ui} with one cluster. Each call names the cluster in a header. Older members ignore
 * that header, so each connection is also asked for its cluster before it carries the call.
 * Thread-safe.
 */
final class ClusterCheck {
  private static final String RIGHTS = "keelson/inspect/rights";
  private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d{1,7})$");
  private static final Pattern CLUSTER_ID =
      Pattern.compile("\\{\"header\":\\{\"cluster_id\":\"(\\d{1,20})\"");

  /** In hexadecimal; empty until it is known. */
  private final AtomicReference<String> expected;

  /** With an ID of 0, the first member that reports its cluster decides. */
  ClusterCheck(long clusterId) {
    this.expected = new AtomicReference<>(clusterId == 0 ? "" : Long.toHexString(clusterId));
  }

  /** A complete HTTP response. */
  record Reply(String head, String body) {}

  /** The endpoint responds, but as a member of another cluster. */
  static final class OtherClusterException extends IOException {
    private static final long serialVersionUID = 1L;

    OtherClusterException(String expected) {
      // The console recognizes this text.
      super("the endpoint belongs to another cluster than " + expected);
    }
  }

  /** The header line for a call; empty while the cluster is unknown. */
  String header() {
    String id = expected.get();
    return id.isEmpty() ? "" : "Grpc-Metadata-Keelson-Cluster-Id: " + id + "\r\n";
  }

  /**
   * Checks a new connection, with the request's token only if the member does not report its
   * cluster without one. That is the case for an older member that has no leader.
   *
   * @return the member's response if it refuses the check, for example because a token has expired
   * @throws OtherClusterException if the member belongs to another cluster
   */
  Optional<Reply> check(Request request, String endpoint, OutputStream out, InputStream in)
      throws IOException {
    if (confirms(call(RIGHTS, "", endpoint, out, in))
        || confirms(call("auth/status", "Grpc-Metadata-Hasleader: true\r\n", endpoint, out, in))) {
      return Optional.empty();
    }
    String token = request.header("Authorization");
    var reply =
        call(RIGHTS, token.isEmpty() ? "" : "Authorization: " + token + "\r\n", endpoint, out, in);
    return confirms(reply) || reply.head.startsWith("HTTP/1.1 200 ")
        ? Optional.empty()
        : Optional.of(reply);
  }

  private Reply call(String path, String headers, String endpoint, OutputStream out, InputStream in)
      throws IOException {
    String call =
        "POST /v3/%s HTTP/1.1\r\nHost: %s\r\n%s%sContent-Length: 2\r\n\r\n{}"
            .formatted(path, Security.bare(endpoint), header(), headers);
    out.write(call.getBytes(ISO_8859_1));
    String head = Request.head(in);
    var length = LENGTH.matcher(head);
    if (!length.find() || head.startsWith("HTTP/1.1 404 ")) {
      throw new ProtocolException("the endpoint does not serve the console's calls");
    }
    String body = new String(in.readNBytes(Integer.parseInt(length.group(1))), ISO_8859_1);
    if (body.length() < Integer.parseInt(length.group(1))) {
      throw new ProtocolException("the connection was closed");
    }
    return new Reply(head, body);
  }

  /** Whether the response names the expected cluster; false if it names none. */
  private boolean confirms(Reply reply) throws OtherClusterException {
    var found = CLUSTER_ID.matcher(reply.body);
    if (found.find()) {
      String id = new BigInteger(found.group(1)).toString(16);
      if (expected.updateAndGet(known -> known.isEmpty() ? id : known).equals(id)) {
        return true;
      }
    } else if (!reply.body.contains(EtcdError.OTHER_CLUSTER.message())) {
      return false;
    }
    throw new OtherClusterException(expected.get());
  }
}
