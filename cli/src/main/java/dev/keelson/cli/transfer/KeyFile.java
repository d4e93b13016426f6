package dev.keelson.cli.transfer;

import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.print.Escaped;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@code keelson export}, {@code etcdctl get -w json} or {@code consul kv
 * export}. Fields may be in any order, because formatters sort them.
 */
final class KeyFile {
  private static final String FORMATS =
      "expected the output of keelson export, etcdctl get -w json or consul kv export";

  private static final Set<String> ETCD_FIELDS =
      Set.of("key", "create_revision", "mod_revision", "version", "lease");
  private static final Pattern WORD =
      Pattern.compile("[A-Z]?[a-z]+|[0-9]+|TRUE|INFO|WARN|NONE|NULL");

  private final JsonInput in;
  private final Sink sink;
  private Optional<ByteString> prefix = Optional.empty();
  private @Nullable Entry first;
  private @Nullable Entry last;
  private long keys;
  private long values;
  private long flagged;

  /** The number of keys in etcd's range, which exceeds those of the file after --limit. */
  private long count;

  /** Receives the keys. */
  @FunctionalInterface
  interface Sink {
    void add(ByteString key, ByteString value, long lease, long line) throws CtlException;
  }

  private static final class Entry {
    final long line;
    ByteString key = ByteString.EMPTY;
    ByteString value = ByteString.EMPTY;
    long lease;
    boolean plainKey;
    boolean flagged;

    Entry(long line) {
      this.line = line;
    }
  }

  private KeyFile(JsonInput in, Sink sink) {
    this.in = in;
    this.sink = sink;
  }

  static KeyFile read(JsonInput in, Sink sink) throws IOException, CtlException {
    var file = new KeyFile(in, sink);
    try {
      file.read();
    } catch (MalformedJsonException | EOFException e) {
      throw in.malformed(e);
    }
    return file;
  }

  /** The prefix of which the file has all keys; empty if the file does not say. */
  Optional<ByteString> prefix() {
    return prefix;
  }

  boolean isPartial() {
    return count > keys;
  }

  /** The number of Consul's keys that have flags. */
  long flagged() {
    return flagged;
  }

  private void read() throws IOException, CtlException {
    if (in.peek() == JsonToken.BEGIN_ARRAY) {
      in.array("the file", this::consulEntry);
    } else {
      in.expect(JsonToken.BEGIN_OBJECT, FORMATS);
      check(in.object("the file", this::topField));
    }
    in.expect(JsonToken.END_DOCUMENT, "text follows the end of the export");
  }

  private void topField(String field) throws IOException, CtlException {
    switch (field) {
      case ExportWriter.FORMAT_FIELD -> {
        String format = in.digits(field);
        if (!format.equals(Integer.toString(ExportWriter.FORMAT))) {
          throw in.invalid("export format " + format + " needs a newer release of Keelson");
        }
      }
      case "prefix" -> prefix = Optional.of(in.text(field));
      case "prefix_base64" -> prefix = Optional.of(in.base64(field));
      case "keys" -> in.array("\"keys\"", this::ownEntry);
      case "kvs" -> in.array("\"kvs\"", this::etcdEntry);
      case "count" -> count = new BigInteger(in.digits(field)).longValue();
      case "header", "more" -> in.skip();
      default -> throw in.invalid("unknown field \"" + Escaped.line(field) + "\": " + FORMATS);
    }
  }

  private void check(Set<String> fields) throws CtlException {
    if (fields.contains("header") && !fields.contains("keys")) {
      if (keys > 0 && values == 0) {
        throw in.invalid(
            "no key has a value, as in the output of --keys-only. To copy empty values, use keelson"
                + " export");
      }
    } else if (!fields.contains(ExportWriter.FORMAT_FIELD)
        || !fields.contains("keys")
        || fields.contains("kvs")) {
      throw in.invalid(FORMATS);
    }
    // If the lowest and the highest key have the prefix, all keys do.
    for (Entry entry : Arrays.asList(first, last)) {
      if (entry != null && !entry.key.startsWith(prefix.orElse(ByteString.EMPTY))) {
        throw in.invalid(
            entry.line,
            "the key %s does not have the file's prefix %s. To rename keys, use --dest-prefix"
                .formatted(Escaped.line(entry.key), Escaped.line(prefix.orElseThrow())));
      }
    }
  }

  private void ownEntry(long line) throws IOException, CtlException {
    var entry = new Entry(line);
    var fields =
        in.object(
            "an entry",
            field -> {
              switch (field) {
                case "key" -> entry.key = in.text(field);
                case "key_base64" -> entry.key = in.base64(field);
                case "value" -> entry.value = textOrLines();
                case "value_base64" -> entry.value = in.base64(field);
                case "lease" -> entry.lease = hexadecimal(in.text(field).toStringUtf8());
                default -> throw in.invalid("unknown field \"" + Escaped.line(field) + "\"");
              }
            });
    if (!fields.contains("value")) {
      throw in.invalid(line, "the entry has no \"value\"");
    }
    add(entry);
  }

  private ByteString textOrLines() throws IOException, CtlException {
    if (in.peek() != JsonToken.BEGIN_ARRAY) {
      return in.text("value");
    }
    var joined = ByteString.newOutput();
    in.array("\"value\"", _ -> in.text("value").writeTo(joined));
    return joined.toByteString();
  }

  private long hexadecimal(String lease) throws CtlException {
    if (!lease.matches("\\p{XDigit}{1,16}")) {
      throw in.invalid("\"lease\" must be a lease ID in hexadecimal");
    }
    return Long.parseUnsignedLong(lease, 16);
  }

  private void etcdEntry(long line) throws IOException, CtlException {
    var entry = new Entry(line);
    var fields = in.object("an entry", field -> encodedField(entry, field));
    // etcd omits an empty value, so a misspelled field would empty the key.
    if (!fields.contains("value") && !ETCD_FIELDS.containsAll(fields)) {
      throw in.invalid(line, "the entry has an unknown field, and no \"value\"");
    }
    add(entry);
  }

  /** Without "flags", the list may have plain values, some of which would pass as Base64. */
  private void consulEntry(long line) throws IOException, CtlException {
    var entry = new Entry(line);
    entry.plainKey = true;
    if (!in.object("an entry", field -> encodedField(entry, field))
        .containsAll(Set.of("flags", "value"))) {
      throw in.invalid(line, FORMATS);
    }
    add(entry);
    flagged += entry.flagged ? 1 : 0;
  }

  /** A field of etcd or Consul. Only Consul's keys are plain text. */
  private void encodedField(Entry entry, String field) throws IOException, CtlException {
    if (in.peek() == JsonToken.NULL) {
      in.skip();
      return;
    }
    switch (field) {
      case "key" -> entry.key = entry.plainKey ? in.text(field) : in.base64(field);
      case "value" -> entry.value = entry.plainKey ? consulValue() : in.base64(field);
      case "value_base64" -> entry.value = in.base64(field);
      case "lease" -> entry.lease = new BigInteger(in.digits(field)).longValue();
      case "flags" -> entry.flagged = !in.digits(field).equals("0");
      default -> in.skip();
    }
  }

  /** A typed word such as "true" or "8080" is also the Base64 of meaningless bytes. */
  private ByteString consulValue() throws IOException, CtlException {
    ByteString value = in.base64("value");
    if (!value.isValidUtf8()
        && WORD.matcher(Base64.getEncoder().encodeToString(value.toByteArray())).matches()) {
      throw in.invalid(
          "\"value\" looks like plain text, but must be Base64. If it is binary data, rename the"
              + " field to \"value_base64\"");
    }
    return value;
  }

  private void add(Entry entry) throws CtlException {
    if (entry.key.isEmpty()) {
      throw in.invalid(entry.line, "the entry has no \"key\", or an empty one");
    }
    var order = ByteString.unsignedLexicographicalComparator();
    first = first == null || order.compare(entry.key, first.key) < 0 ? entry : first;
    last = last == null || order.compare(entry.key, last.key) > 0 ? entry : last;
    keys++;
    values += entry.value.isEmpty() ? 0 : 1;
    sink.add(entry.key, entry.value, entry.lease, entry.line);
  }
}
