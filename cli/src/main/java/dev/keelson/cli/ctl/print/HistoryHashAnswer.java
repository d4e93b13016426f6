package dev.keelson.cli.ctl.print;

import dev.keelson.etcd.store.HistoryHash;
import java.util.List;

/** The hash of the keys in a file, as {@code etcdutl} prints it. */
public record HistoryHashAnswer(HistoryHash found) implements Answer {
  private static final List<String> HEADS = List.of("HASH", "HASH REVISION", "COMPACT REVISION");

  @Override
  public void simple(Output out) {
    table().simple(out);
  }

  @Override
  public Table table() {
    return new Table(
        HEADS,
        List.of(
            List.of(
                Long.toString(found.hash()),
                Long.toString(found.revision()),
                Long.toString(found.compactedRevision()))));
  }

  @Override
  public String json() {
    return JsonObject.of(
        json ->
            json.raw("hash", Long.toString(found.hash()))
                .raw("hashRevision", Long.toString(found.revision()))
                .raw("compactRevision", Long.toString(found.compactedRevision())));
  }

  @Override
  public void fields(Fields out) {
    out.number("Hash", found.hash());
    out.number("Hash revision", found.revision());
    out.number("Compact revision", found.compactedRevision());
  }
}
