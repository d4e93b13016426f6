package dev.keelson.bench.suite;

import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Single requests to a member on loopback, over HTTP. Thread-safe. */
public record Gateway(int port) {
  private static final Pattern REVISION = Pattern.compile("\"revision\": ?\"([0-9]{1,18})\"");

  /** The member's id in hexadecimal, as commands take it. */
  String memberId() throws SuiteException {
    return Long.toHexString(status("member_id"));
  }

  long revision() throws SuiteException {
    return status("revision");
  }

  private long status(String field) throws SuiteException {
    var value =
        Pattern.compile("\"" + field + "\": ?\"([0-9]+)\"")
            .matcher(ask("v3/maintenance/status", "{}"));
    if (!value.find()) {
      throw new SuiteException("cannot read the status of the member on port " + port);
    }
    return Long.parseUnsignedLong(value.group(1));
  }

  /** A health check is a linearizable read. */
  boolean serves() {
    return ask("health", "").contains("\"health\":\"true\"");
  }

  boolean leads() {
    return ask("metrics", "").contains("\netcd_server_is_leader 1");
  }

  /** Writes a key that no load has; its revision, if that was acknowledged. */
  OptionalLong put() {
    return put("");
  }

  /** The same with a value in Base64. */
  OptionalLong put(String value) {
    var revision =
        REVISION.matcher(ask("v3/kv/put", "{\"key\":\"cHJvYmU=\",\"value\":\"" + value + "\"}"));
    return revision.find()
        ? OptionalLong.of(Long.parseLong(revision.group(1)))
        : OptionalLong.empty();
  }

  /** Compacts all history; false if that is refused. Does not wait for the removal. */
  boolean compact() {
    var newest = put();
    return newest.isPresent()
        && !ask("v3/kv/compaction", "{\"revision\":" + newest.getAsLong() + "}").isEmpty();
  }

  /** What the member answers at this path; empty if it refuses. Without a body it is a GET. */
  public String ask(String path, String body) {
    try {
      var address = URI.create("http://127.0.0.1:" + port + "/" + path).toURL();
      var connection = address.openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(1_000);
      connection.setReadTimeout(5_000);
      if (!body.isEmpty()) {
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        try (var request = connection.getOutputStream()) {
          request.write(body.getBytes(StandardCharsets.UTF_8));
        }
      }
      try (var answer = connection.getInputStream()) {
        return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      return "";
    }
  }
}
