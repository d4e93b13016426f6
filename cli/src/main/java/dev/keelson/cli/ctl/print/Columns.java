package dev.keelson.cli.ctl.print;

import dev.keelson.api.keys.DisplayText;
import java.util.ArrayList;
import java.util.List;

/** Prints rows in columns as wide as their cells. */
public final class Columns {
  private Columns() {}

  /**
   * Prints all rows, with escapes for characters that could control the terminal.
   *
   * @param cells the first row has the heads; others may have more cells, and each ends with one
   *     that may be longer
   */
  public static void print(Output out, List<List<String>> cells) {
    var rows = cells.stream().map(row -> row.stream().map(DisplayText::line).toList()).toList();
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
