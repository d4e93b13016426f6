package dev.keelson.cli.ctl.print;

import com.google.protobuf.MessageLite;
import java.util.List;

/**
 * An answer that knows how each format shows it; for the answers that a single command has. A
 * command rejects the formats that its answer lacks.
 */
public interface Answer {
  void simple(Output out);

  default String json() {
    throw missing();
  }

  default void fields(Fields out) {
    throw missing();
  }

  default MessageLite message() {
    throw missing();
  }

  default Table table() {
    throw missing();
  }

  private static IllegalStateException missing() {
    return new IllegalStateException(
        "the command declares an output format that it does not support");
  }

  /** Rows with a head; the simple format prints the rows, separated by commas. */
  record Table(List<String> heads, List<List<String>> rows) {
    void simple(Output out) {
      rows.forEach(row -> out.line(String.join(", ", row)));
    }
  }
}
