package dev.keelson.cli.history;

import dev.keelson.cli.ctl.print.Output;
import java.util.ArrayList;
import java.util.List;

/** Prints any number of rows in columns, which widen when later rows need it. */
final class Table implements AutoCloseable {
  private static final int BUFFERED_ROWS = 1_000;

  private final Output out;
  private final int[] widths;
  private final List<List<String>> rows = new ArrayList<>();
  private boolean empty = true;

  /** The headings are printed only if a row follows. */
  Table(Output out, String... headings) {
    this.out = out;
    this.widths = new int[headings.length];
    buffer(headings);
  }

  void add(String... cells) {
    empty = false;
    buffer(cells);
    if (rows.size() == BUFFERED_ROWS) {
      close();
    }
  }

  private void buffer(String... cells) {
    rows.add(List.of(cells));
    for (int i = 0; i < cells.length - 1; i++) {
      widths[i] = Math.max(widths[i], cells[i].length());
    }
  }

  /** Prints the rows that are still buffered. */
  @Override
  public void close() {
    if (empty) {
      return;
    }
    for (List<String> row : rows) {
      var line = new StringBuilder();
      for (int i = 0; i < row.size() - 1; i++) {
        line.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + 2);
      }
      out.line(row.getLast().isEmpty() ? line.toString().stripTrailing() : line + row.getLast());
    }
    rows.clear();
  }
}
