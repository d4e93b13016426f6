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
  private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d{1,7})$");
  private static final Pattern CLUSTER_ID =
      Pattern.compile("\\{\"header\":\\{\"cluster_id\":\"(\\d{1,20})\"");

  /** In hexadecimal; empty until it is known. */
  private final AtomicReference<String> expected;

  /** With an ID of 0, the first member that reports its cluster decides. */
  ClusterCheck(long clusterId) {
    this.expected = new AtomicReference<>(clusterId == 0 ? "" : Long.toHexString(clusterId));
  }

  /** A complete HTTP response that the browser gets instead of the response to its call. */
  record Refusal(String head, String body) {}

  /** The endpoint responds, but as a member of another cluster. */
  static final class OtherClusterException extends IOException {
    private static final long serialVersionUID = 1L;

    OtherClusterException(String expected) {
      super("the endpoint belongs to another cluster than " + expected);
    }
  }

  /** The header line for a call; empty while the cluster is unknown. */
  String header() {
    String id = expected.get();
    return id.isEmpty() ? "" : "Grpc-Metadata-Keelson-Cluster-Id: " + id + "\r\n";
  }

  /**
   * Checks a new connection with the credentials of the request. A member that requires a login
   * does not report its cluster without one, but then it only accepts a login.
   *
   * @return the member's response if it refuses the check, for example because a token has expired
   * @throws OtherClusterException if the member belongs to another cluster
   */
  Optional<Refusal> check(Request request, String endpoint, OutputStream out, InputStream in)
      throws IOException {
    String token = request.header("Authorization");
    String call =
        "POST /v3/keelson/inspect/rights HTTP/1.1\r\nHost: %s\r\n%s%sContent-Length: 2\r\n\r\n{}"
            .formatted(
                Security.bare(endpoint),
                header(),
                token.isEmpty() ? "" : "Authorization: " + token + "\r\n");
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
    boolean accepted = head.startsWith("HTTP/1.1 200 ");
    if (accepted ? isOfOtherCluster(body) : body.contains(EtcdError.OTHER_CLUSTER.message())) {
      throw new OtherClusterException(expected.get());
    }
    return accepted ? Optional.empty() : Optional.of(new Refusal(head, body));
  }

  private boolean isOfOtherCluster(String rights) {
    var found = CLUSTER_ID.matcher(rights);
    if (!found.find()) {
      return false;
    }
    String id = new BigInteger(found.group(1)).toString(16);
    return !expected.updateAndGet(known -> known.isEmpty() ? id : known).equals(id);
  }
}
