package dev.keelson.cli.history;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.Origin;
import dev.keelson.api.inspect.ValueResponse;
import dev.keelson.api.inspect.Version;
import dev.keelson.cli.ctl.print.JsonObject;
import dev.keelson.cli.ctl.print.Output;
import java.time.ZoneId;
import java.util.Base64;
import java.util.function.Consumer;

/** Prints a JSON object that begins with a list of any length, and the fields that lists share. */
final class JsonList {
  private final Output out;
  private final String start;
  private boolean empty = true;

  JsonList(Output out, String name) {
    this.out = out;
    this.start = "{\"" + name + "\":[";
  }

  void add(Consumer<JsonObject> fields) {
    out.text((empty ? start : ",") + JsonObject.escaped(fields));
    empty = false;
  }

  /** Ends the list, and adds at least one further field. */
  void finish(Consumer<JsonObject> fields) {
    out.line((empty ? start : "") + "]," + JsonObject.escaped(fields).substring(1));
  }

  /** In Base64, as etcdctl prints keys, and also as text if the key is UTF-8. */
  static JsonObject key(JsonObject json, ByteString key) {
    return json.text("key", base64(key)).keyForms("key", key);
  }

  static JsonObject origin(JsonObject json, Origin origin, ZoneId zone) {
    boolean known = origin.getTimeMillis() != 0;
    return json.text(
            "time", known ? Times.rfc3339(Times.at(origin.getTimeMillis(), zone)) : Times.UNKNOWN)
        .text("client", Times.client(origin))
        .text("user", origin.getUser())
        .text("address", origin.getAddress())
        .number("expired_lease", origin.getExpiredLease());
  }

  static JsonObject version(JsonObject json, Version version, ZoneId zone) {
    json.number("revision", version.getRevision());
    return origin(json, version.getOrigin(), zone)
        .text("change", change(version.getDeleted(), version.getVersion()))
        .number("create_revision", version.getCreateRevision())
        .number("version", version.getVersion())
        .number("lease", version.getLease())
        .number("value_bytes", version.getValueBytes());
  }

  static JsonObject value(JsonObject json, ValueResponse value, boolean decoded) {
    json.flag("masked", value.getMasked());
    return decoded
        ? json.text("format", value.getFormat())
            .text("decoded", value.getContent().toStringUtf8())
            .text("note", value.getProblem())
        : json.text("value", base64(value.getContent()));
  }

  /** The kind of a change, in tables too. */
  static String change(boolean deleted, long version) {
    return deleted ? "delete" : version == 1 ? "create" : "update";
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }
}
