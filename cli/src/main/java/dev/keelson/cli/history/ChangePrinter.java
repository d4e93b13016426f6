package dev.keelson.cli.history;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.ChangesResponse;
import dev.keelson.api.inspect.KeyChange;
import dev.keelson.api.inspect.RevisionChanges;
import dev.keelson.cli.ctl.print.Escaped;
import java.util.Locale;

/** Prints the rows of {@code log} as they arrive. A large revision arrives as several rows. */
final class ChangePrinter implements AutoCloseable {
  private final Browser browser;
  private final long maxRevisions;
  private final long maxKeys;
  private final Table table;
  private final JsonList json;
  private long revisions;

  /** The first revision beyond the limit; 0 if there is none. */
  private long next;

  private long revision;
  private long listed;
  private long puts;
  private long deletes;

  ChangePrinter(Browser browser, long maxRevisions, long maxKeys) {
    this.browser = browser;
    this.maxRevisions = maxRevisions;
    this.maxKeys = maxKeys;
    String time = "TIME (" + Times.name(browser.zone()) + ")";
    this.table = new Table(browser.out(), "REVISION", time, "CLIENT", "CHANGE", "KEY");
    this.json = new JsonList(browser.out(), "changes");
  }

  boolean isFull() {
    return next != 0;
  }

  void add(RevisionChanges row) {
    if (row.getRevision() != revision && !isFull()) {
      endRevision();
      revision = row.getRevision();
      next = ++revisions > maxRevisions ? revision : 0;
    }
    if (isFull()) {
      return;
    }
    puts += row.getPuts();
    deletes += row.getDeletes();
    row.getKeysList().stream().limit(maxKeys - listed).forEach(key -> print(row, key));
  }

  private void print(RevisionChanges row, KeyChange key) {
    listed++;
    String change = JsonList.change(key.getDeleted(), key.getVersion());
    if (browser.printsJson()) {
      json.add(
          fields -> {
            JsonList.origin(fields.number("revision", revision), row.getOrigin(), browser.zone());
            JsonList.key(fields.text("change", change), key.getKey())
                .number("version", key.getVersion())
                .number("value_bytes", key.getValueBytes());
          });
    } else {
      // Each line is complete, so that grep finds the revision of a key.
      table.add(
          Long.toString(revision),
          Times.local(row.getOrigin(), browser.zone()),
          Times.client(row.getOrigin()),
          change,
          Escaped.line(key.getKey()));
    }
  }

  private void endRevision() {
    if (puts + deletes > listed) {
      String rest =
          String.format(
              Locale.ROOT,
              "... and %,d more (%,d written, %,d deleted in total; --keys=0 lists all)",
              puts + deletes - listed,
              puts,
              deletes);
      table.add(Long.toString(revision), "", "", "", rest);
    }
    listed = 0;
    puts = 0;
    deletes = 0;
  }

  @Override
  public void close() {
    endRevision();
    table.close();
  }

  /** Reports why the list has ended. */
  void finish(ByteString prefix, ChangesResponse last) {
    boolean compacted = last.getCompacted() && !isFull();
    if (browser.printsJson()) {
      json.finish(
          fields ->
              fields
                  .text("time_zone", Times.name(browser.zone()))
                  .raw("more", String.valueOf(isFull()))
                  .raw("compacted", String.valueOf(compacted))
                  .number("compact_revision", last.getCompactRevision()));
      return;
    }
    if (isFull()) {
      browser.say("Older changes follow. Use --until=" + next + ", or --limit=0 to list all.");
    } else if (revisions == 0) {
      browser.say(
          "No changes" + (prefix.isEmpty() ? "" : " to keys") + TreeCommand.below(prefix) + ".");
    }
    if (compacted) {
      browser.say(
          "Changes before revision "
              + last.getCompactRevision()
              + " are compacted. "
              + Browser.BACKUPS);
    }
  }
}
