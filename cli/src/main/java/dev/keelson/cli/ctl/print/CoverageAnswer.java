package dev.keelson.cli.ctl.print;

import dev.keelson.server.backup.Coverage;
import java.util.ArrayList;
import java.util.List;

/** Which states can be restored from a backup location, in a row for each range without a gap. */
public record CoverageAnswer(List<Coverage.History> histories) implements Answer {
  private static final List<String> HEADS =
      List.of("FIRST REVISION", "LAST REVISION", "FIRST TIME", "LAST TIME", "BACKUPS");

  private record Row(String history, String parent, Coverage.Span span) {
    List<String> cells() {
      return List.of(
          Long.toString(span.firstRevision()),
          Long.toString(span.lastRevision()),
          span.firstTime().toString(),
          span.lastTime().toString(),
          Integer.toString(span.backups()));
    }
  }

  private List<Row> rows() {
    return histories.stream()
        .flatMap(
            history ->
                history.spans().stream()
                    .map(
                        span ->
                            new Row(history.id(), history.timeline().parent().orElse(""), span)))
        .toList();
  }

  /** Always five columns, which scripts parse. */
  @Override
  public void simple(Output out) {
    new Table(HEADS, rows().stream().map(Row::cells).toList()).simple(out);
  }

  @Override
  public Table table() {
    return new Table(
        withHistory(HEADS, "TIMELINE"),
        rows().stream().map(row -> withHistory(row.cells(), row.history)).toList());
  }

  private List<String> withHistory(List<String> cells, String history) {
    var all = new ArrayList<>(cells);
    if (histories.size() > 1) {
      all.add(history);
    }
    return all;
  }

  @Override
  public String json() {
    return JsonObject.array(
        rows(),
        (json, row) ->
            json.raw("firstRevision", Long.toString(row.span.firstRevision()))
                .raw("lastRevision", Long.toString(row.span.lastRevision()))
                .raw("firstTime", JsonObject.quoted(row.span.firstTime().toString()))
                .raw("lastTime", JsonObject.quoted(row.span.lastTime().toString()))
                .raw("backups", Integer.toString(row.span.backups()))
                .text("history", row.history)
                .text("parent", row.parent));
  }

  @Override
  public void fields(Fields out) {
    for (var row : rows()) {
      out.number("FirstRevision", row.span.firstRevision());
      out.number("LastRevision", row.span.lastRevision());
      out.add("FirstTime", row.span.firstTime().toString());
      out.add("LastTime", row.span.lastTime().toString());
      out.number("Backups", row.span.backups());
      out.add("History", row.history);
      out.end();
    }
  }
}
