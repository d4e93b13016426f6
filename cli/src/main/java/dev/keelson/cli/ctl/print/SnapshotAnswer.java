package dev.keelson.cli.ctl.print;

import dev.keelson.etcd.store.SnapshotStatus;
import java.util.List;

/** What a snapshot file holds, as {@code etcdutl} prints it. */
public record SnapshotAnswer(SnapshotStatus status) implements Answer {
  private static final List<String> HEADS =
      List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE", "VERSION");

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
                Integer.toHexString(status.hash()),
                Long.toString(status.revision()),
                Integer.toString(status.totalKeys()),
                Sizes.text(status.totalBytes()),
                status.version())));
  }

  @Override
  public String json() {
    return JsonObject.of(
        json ->
            json.raw("hash", Integer.toUnsignedString(status.hash()))
                .raw("revision", Long.toString(status.revision()))
                .raw("totalKey", Integer.toString(status.totalKeys()))
                .raw("totalSize", Long.toString(status.totalBytes()))
                .raw("version", JsonObject.quoted(status.version())));
  }

  @Override
  public void fields(Fields out) {
    out.unsigned("Hash", Integer.toUnsignedLong(status.hash()));
    out.number("Revision", status.revision());
    out.number("Keys", status.totalKeys());
    out.number("Size", status.totalBytes());
    out.add("Version", status.version());
  }
}
