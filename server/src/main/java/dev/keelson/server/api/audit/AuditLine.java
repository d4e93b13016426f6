package dev.keelson.server.api.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.keys.DisplayText;
import dev.keelson.api.migration.RepeatRequest;
import dev.keelson.server.state.auth.Client;
import io.grpc.Status;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One line of the audit log. Only the fields that are listed here are copied from a message, so a
 * new field with a value or a secret cannot appear by accident.
 */
final class AuditLine {
  private static final Set<String> REQUEST_FIELDS =
      Set.of(
          "key",
          "range_end",
          "prefix",
          "revision",
          "start_revision",
          "lease",
          "ID",
          "TTL",
          "name",
          "leader",
          "user",
          "role",
          "perm",
          "permType",
          "peerURLs",
          "isLearner",
          "targetID",
          "memberID",
          "action",
          "alarm",
          "version",
          "physical",
          "rule",
          "pattern",
          "max_bytes",
          "max_keys",
          "writes_per_second",
          "read_bytes_per_second",
          "warn_only",
          "client",
          "address",
          "blocked",
          "ttl_seconds",
          "expires_millis");
  private static final Set<String> RESPONSE_FIELDS = Set.of("succeeded", "deleted", "ID", "member");

  /** Shown in hexadecimal, as by the commands. Many JSON readers would round them as numbers. */
  private static final Set<String> IDS = Set.of("lease", "ID", "targetID", "memberID");

  private static final int MAX_TEXT = 1_024;
  private static final int MAX_LIST_ELEMENTS = 16;
  private static final int MAX_OPERATION_CHARACTERS = 64 << 10;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

  private final JsonObject json = new JsonObject();

  AuditLine(long epochMillis, String member, String event) {
    json.addProperty("time", TIME.format(Instant.ofEpochMilli(epochMillis)));
    json.addProperty("member", member);
    json.addProperty("event", event);
  }

  AuditLine lost(long lines) {
    json.addProperty("lost", lines);
    return this;
  }

  AuditLine call(String method, Client client, Object request, Object response, Status status) {
    json.addProperty("method", method);
    boolean signedIn = status.isOk() && request instanceof AuthenticateRequest;
    add(json, "user", signedIn ? ((AuthenticateRequest) request).getName() : client.name());
    json.addProperty("address", client.address());
    json.addProperty("code", status.getCode().name());
    if (status.getDescription() != null) {
      add(json, "error", status.getDescription());
    }
    switch (request) {
      case TxnRequest txn when response instanceof TxnResponse result ->
          json.add("request", operations(Operation.executed(txn, result)));
      case TxnRequest txn -> json.add("request", operations(Operation.all(txn)));
      case RepeatRequest repeat ->
          json.add(
              "request", operations(repeat.getTransactionsList().stream().flatMap(Operation::all)));
      case Message message -> json.add("request", copy(message, REQUEST_FIELDS));
      default -> {}
    }
    if (response instanceof Message message) {
      addResponse(message);
    }
    return this;
  }

  /** The line with its newline. No character in it can control a terminal or end a line. */
  byte[] toBytes() {
    String text = json.toString();
    var line = new StringBuilder(text.length() + 1);
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (DisplayText.isUnsafe(c)) {
        line.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        line.append(c);
      }
    }
    return line.append('\n').toString().getBytes(UTF_8);
  }

  private void addResponse(Message response) {
    var copied = copy(response, RESPONSE_FIELDS);
    var header = response.getDescriptorForType().findFieldByName("header");
    if (header != null
        && response.getField(header) instanceof ResponseHeader known
        && known.getRevision() > 0) {
      copied.addProperty("revision", known.getRevision());
    }
    if (response instanceof TxnResponse txn) {
      copied.addProperty("succeeded", txn.getSucceeded());
    }
    json.add("response", copied);
  }

  private static JsonObject operations(Stream<Operation> operations) {
    var listed = new JsonArray();
    int characters = 0;
    int omitted = 0;
    // Writes first, so that many comparisons cannot push them out of the line.
    var all = operations.toList();
    var ordered =
        Stream.concat(
            all.stream().filter(Operation::writes), all.stream().filter(op -> !op.writes()));
    for (var operation : ordered.toList()) {
      if (characters > MAX_OPERATION_CHARACTERS) {
        omitted++;
        continue;
      }
      var one = new JsonObject();
      one.addProperty("op", operation.kind());
      var fields = operation.kind().equals("compare") ? Set.of("key", "range_end") : REQUEST_FIELDS;
      one.asMap().putAll(copy(operation.request(), fields).asMap());
      characters += one.toString().length();
      listed.add(one);
    }
    var request = new JsonObject();
    request.add("ops", listed);
    if (omitted > 0) {
      request.addProperty("ops_omitted", omitted);
    }
    return request;
  }

  private static JsonObject copy(Message message, Set<String> names) {
    var copied = new JsonObject();
    for (var field : message.getDescriptorForType().getFields()) {
      if (names.contains(field.getName()) && isShown(message, field)) {
        add(copied, field.getName(), value(message, field));
      }
    }
    return copied;
  }

  /** Commands print a lease ID with 16 digits, and a member ID without leading zeros. */
  private static Object value(Message message, FieldDescriptor field) {
    Object value = message.getField(field);
    if (value instanceof Long id && IDS.contains(field.getName())) {
      boolean isLease =
          field.getName().equals("lease")
              || field.getContainingType().getName().startsWith("Lease");
      return isLease ? HexFormat.of().toHexDigits(id) : Long.toHexString(id);
    }
    return value;
  }

  /** The default of an enum has a meaning, such as the permission to read. */
  private static boolean isShown(Message message, FieldDescriptor field) {
    return field.isRepeated()
        ? message.getRepeatedFieldCount(field) > 0
        : field.getType() == FieldDescriptor.Type.ENUM || message.hasField(field);
  }

  private static void add(JsonObject target, String name, Object value) {
    if (value instanceof ByteString bytes && !bytes.isValidUtf8()) {
      var shown = bytes.substring(0, Math.min(bytes.size(), MAX_TEXT)).toByteArray();
      target.addProperty(name + "_base64", Base64.getEncoder().encodeToString(shown));
    } else {
      target.add(name, element(value));
    }
    int length =
        switch (value) {
          case ByteString bytes -> bytes.size();
          case String text -> text.length();
          default -> 0;
        };
    if (length > MAX_TEXT) {
      target.addProperty(name + "_length", length);
    }
  }

  private static JsonElement element(Object value) {
    return switch (value) {
      case ByteString bytes ->
          new JsonPrimitive(bytes.substring(0, Math.min(bytes.size(), MAX_TEXT)).toStringUtf8());
      case String text -> new JsonPrimitive(text.substring(0, Math.min(text.length(), MAX_TEXT)));
      case Number number -> new JsonPrimitive(number);
      case Boolean flag -> new JsonPrimitive(flag);
      case EnumValueDescriptor constant -> new JsonPrimitive(constant.getName());
      case Message nested -> copy(nested, REQUEST_FIELDS);
      case List<?> list -> {
        var array = new JsonArray();
        list.stream().limit(MAX_LIST_ELEMENTS).forEach(one -> array.add(element(one)));
        yield array;
      }
      default -> throw new IllegalArgumentException("unexpected field type " + value.getClass());
    };
  }
}
