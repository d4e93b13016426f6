package dev.keelson.cli.ui;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.MemberPages;
import dev.keelson.cli.ctl.Security;
import dev.keelson.cli.ctl.print.RawText;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Forwards calls to one member, and changes to the next member of the same cluster when it fails. A
 * write that may have reached a member is never sent again. Thread-safe.
 */
final class Forwarder {
  /** Without Origin, which would make the member ignore the certificate, and without cookies. */
  private static final List<String> HEADERS =
      List.of(
          "Authorization",
          "Content-Type",
          "Sec-WebSocket-Key",
          "Sec-WebSocket-Protocol",
          "Sec-WebSocket-Version");

  private static final Pattern READ = Pattern.compile("/v3/(keelson/inspect/\\w+|kv/range)");

  /**
   * Also in read-only mode. A transaction is not among them, because only its body shows writes.
   */
  private static final Pattern HARMLESS =
      Pattern.compile("/v3/(auth/(authenticate|status)|keelson/quota/list|lease/timetolive|watch)");

  private static final Pattern UNAVAILABLE = Pattern.compile("HTTP/1\\.[01] 50[34]");

  private final MemberPages members;
  private final List<String> endpoints;
  private final ClusterCheck cluster;
  private final List<String> tlsFlags;
  private final boolean readOnly;
  private final Consumer<String> log;
  private final AtomicInteger current = new AtomicInteger();
  private final AtomicInteger announced = new AtomicInteger();
  private final Set<String> reportedForeign = ConcurrentHashMap.newKeySet();

  Forwarder(
      MemberPages members,
      List<String> endpoints,
      ClusterCheck cluster,
      List<String> tlsFlags,
      boolean readOnly,
      Consumer<String> log) {
    this.readOnly = readOnly;
    this.cluster = cluster;
    this.tlsFlags = List.copyOf(tlsFlags);
    this.members = members;
    this.endpoints = List.copyOf(endpoints);
    this.log = log;
  }

  boolean isReadOnly() {
    return readOnly;
  }

  boolean allows(Request request) {
    return !readOnly
        || READ.matcher(request.path()).matches()
        || HARMLESS.matcher(request.path()).matches();
  }

  /**
   * Relays a request and its response.
   *
   * @param rest what the browser sends after the request
   * @return why no member responded; empty if one did
   */
  Optional<String> forward(Request request, byte[] body, InputStream rest, Socket browser) {
    boolean repeatable = request.isWebSocket() || READ.matcher(request.path()).matches();
    var failures = new ArrayList<String>();
    int first = current.get();
    for (int attempt = 0; attempt < endpoints.size(); attempt++) {
      int index = (first + attempt) % endpoints.size();
      String endpoint = endpoints.get(index);
      boolean sent = false;
      boolean relayed = false;
      try (var member = members.open(endpoint)) {
        InputStream response = new BufferedInputStream(member.getInputStream());
        var refusal = cluster.check(request, endpoint, member.getOutputStream(), response);
        String head;
        if (refusal.isPresent()) {
          head = refusal.get().head() + "\r\nConnection: close";
          response = new ByteArrayInputStream(refusal.get().body().getBytes(ISO_8859_1));
        } else {
          sent = true;
          member.getOutputStream().write(head(request, endpoint, body.length));
          member.getOutputStream().write(body);
          head =
              Request.head(response)
                  + commandFlags(endpoint)
                  + (readOnly ? "\r\nKeelson-Ui-Read-Only: true" : "");
        }
        responded(index, head);
        relayed = true;
        relay(head, response, member, rest, browser);
        return Optional.empty();
      } catch (IOException | CtlException e) {
        if (relayed) {
          return Optional.empty(); // only closing has failed
        }
        leave(index);
        if (e instanceof ClusterCheck.OtherClusterException && reportedForeign.add(endpoint)) {
          say(
              ("Not forwarding to %s: %s. If the cluster was restored or replaced,"
                      + " start this command again.")
                  .formatted(endpoint, e.getMessage()));
        }
        failures.add(endpoint + ": " + e.getMessage());
        if (sent && !repeatable) {
          return Optional.of("the request may or may not have been applied: " + failures.getLast());
        }
      }
    }
    return Optional.of("no member responds: " + String.join("; ", failures));
  }

  private void responded(int index, String head) {
    if (UNAVAILABLE.matcher(head).lookingAt()) {
      leave(index); // it may be cut off from the others
    } else if (current.get() == index && announced.getAndSet(index) != index) {
      say("Now forwarding to " + endpoints.get(index));
    }
  }

  private synchronized void say(String line) {
    log.accept(line);
  }

  private void leave(int index) {
    current.compareAndSet(index, (index + 1) % endpoints.size());
  }

  /** A header with the flags for the commands that the page offers: base64, separated by NUL. */
  private String commandFlags(String endpoint) {
    var flags = new ArrayList<>(tlsFlags);
    flags.addFirst("--endpoints=" + endpoint);
    byte[] bytes = RawText.array(String.join("\0", flags));
    return "\r\nKeelson-Ui-Flags: " + Base64.getEncoder().encodeToString(bytes);
  }

  private byte[] head(Request request, String endpoint, int bodyBytes) {
    var head = new StringBuilder(request.method() + " " + request.path() + " HTTP/1.1\r\n");
    head.append("Host: ").append(Security.bare(endpoint)).append("\r\n");
    head.append(cluster.header());
    for (String name : HEADERS) {
      if (request.headers().containsKey(name)) {
        head.append(name).append(": ").append(request.header(name)).append("\r\n");
      }
    }
    head.append(
        request.isWebSocket()
            ? "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n"
            : "Connection: close\r\nContent-Length: " + bodyBytes + "\r\n\r\n");
    return head.toString().getBytes(ISO_8859_1);
  }

  /** Copies until either side closes. A watch may be silent for any time. */
  private static void relay(
      String head, InputStream response, Socket member, InputStream rest, Socket browser) {
    try (browser) {
      member.setSoTimeout(0);
      browser.setSoTimeout(0);
      var upstream =
          head.startsWith("HTTP/1.1 101 ")
              ? member.getOutputStream()
              : OutputStream.nullOutputStream();
      Thread.startVirtualThread(() -> copyAndClose(rest, upstream, member));
      browser.getOutputStream().write((head + "\r\n\r\n").getBytes(ISO_8859_1));
      response.transferTo(browser.getOutputStream());
    } catch (IOException e) {
      // The browser notices an incomplete response by its length or its chunks.
    }
  }

  private static void copyAndClose(InputStream from, OutputStream to, Socket member) {
    try (member) {
      from.transferTo(to);
    } catch (IOException e) {
      // The other direction has ended first.
    }
  }
}
