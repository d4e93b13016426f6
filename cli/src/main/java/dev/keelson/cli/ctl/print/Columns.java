package dev.keelson.cli.ctl.print;

import java.util.ArrayList;
import java.util.List;

/** Prints rows in columns as wide as their cells. */
public final class Columns {
  private Columns() {}

  /** Names and reasons come from the members, and must not control the terminal. */
  public static String printable(String text) {
    return text.replaceAll("\\p{Cc}", "?");
  }

  /**
   * Prints all rows.
   *
   * @param rows the first has the heads; others may have more cells, and each ends with one that
   *     may be longer
   */
  public static void print(Output out, List<List<String>> rows) {
    List<Integer> widths = new ArrayList<>();
    for (int column = 0; column < rows.getFirst().size(); column++) {
      int width = 0;
      for (List<String> row : rows) {
        width = Math.max(width, column < row.size() - 1 ? row.get(column).length() : 0);
      }
      widths.add(width);
    }
    for (List<String> row : rows) {
      var line = new StringBuilder();
      for (int column = 0; column < row.size(); column++) {
        String cell = row.get(column);
        int width = column < row.size() - 1 && column < widths.size() ? widths.get(column) : 0;
        line.append(cell).append(" ".repeat(Math.max(0, width - cell.length())));
        line.append(column < row.size() - 1 ? "  " : "");
      }
      out.line(line.toString());
    }
  }
}
