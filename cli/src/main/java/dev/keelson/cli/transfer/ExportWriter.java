package dev.keelson.cli.transfer;

import com.google.protobuf.ByteString;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Output;
import dev.keelson.cli.ctl.print.RawText;
import java.util.Base64;
import java.util.StringJoiner;

/**
 * Writes export format 1, which docs/operate/export.md describes. The file has no time and no
 * revision, so it changes only if the keys do.
 */
final class ExportWriter {
  static final String FORMAT_FIELD = "keelson_export";
  static final int FORMAT = 1;

  private static final char DELETE = 0x7f;

  private final Output out;
  private boolean empty = true;

  ExportWriter(Output out, ByteString prefix) {
    this.out = out;
    out.text(
        "{\n  \"%s\": %d,\n  %s,\n  \"keys\": ["
            .formatted(FORMAT_FIELD, FORMAT, field("prefix", prefix)));
  }

  void add(KeyValue kv) {
    String lease = kv.getLease() == 0 ? "" : ", \"lease\": \"%016x\"".formatted(kv.getLease());
    out.text(
        (empty ? "\n    {" : ",\n    {")
            + field("key", kv.getKey())
            + lease
            + ", "
            + value(kv.getValue())
            + "}");
    empty = false;
  }

  /** Without this end, the file is not valid JSON, so an incomplete export cannot be imported. */
  void finish() {
    out.text(empty ? "]\n}\n" : "\n  ]\n}\n");
    out.flush();
  }

  /** Each line of a text gets its own line in the file, so that a diff shows which one changed. */
  private static String value(ByteString bytes) {
    String text = isText(bytes) ? bytes.toStringUtf8() : "";
    int firstEnd = text.indexOf('\n');
    if (firstEnd < 0 || firstEnd == text.length() - 1) {
      return field("value", bytes);
    }
    var lines = new StringJoiner(",\n      ", "\"value\": [\n      ", "\n    ]");
    for (String line : text.split("(?<=\n)", 0)) {
      lines.add(quoted(line));
    }
    return lines.toString();
  }

  private static String field(String name, ByteString bytes) {
    return isText(bytes)
        ? "\"" + name + "\": " + quoted(bytes.toStringUtf8())
        : "\""
            + name
            + "_base64\": \""
            + Base64.getEncoder().encodeToString(bytes.toByteArray())
            + "\"";
  }

  private static boolean isText(ByteString bytes) {
    for (var rest = bytes.iterator(); rest.hasNext(); ) {
      byte next = rest.nextByte();
      if (next >= 0 && next < ' ' && next != '\n' && next != '\r' && next != '\t') {
        return false;
      }
    }
    return bytes.isValidUtf8();
  }

  private static String quoted(String text) {
    String plain =
        text.replace("\\", "\\\\")
            .replace("\"", "\\\"")
            .replace("\n", "\\n")
            .replace("\r", "\\r")
            .replace("\t", "\\t");
    boolean isPrintable = RawText.isAscii(plain) && plain.indexOf(DELETE) < 0;
    return "\"" + (isPrintable ? plain : Escaped.json(plain)) + "\"";
  }
}
