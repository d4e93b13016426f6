package dev.keelson.cli.transfer;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Terminal;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.cli.history.InspectClient;
import dev.keelson.cli.history.Moment;
import dev.keelson.cli.undo.LiveStore;
import dev.keelson.client.AccessDeniedException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;

/** {@code export}: writes the keys of a prefix at one revision to standard output. */
public final class ExportCommand implements CtlCommand {
  @Override
  public String name() {
    return "export";
  }

  @Override
  public String synopsis() {
    return "PREFIX";
  }

  @Override
  public String summary() {
    return "write the keys of a prefix at one revision to standard output";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.text("at", "", "export at this revision or time, such as 14:05 or 10m"),
        Flag.on("include-leased", "also export keys that have a lease"));
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    var prefix =
        RawText.bytes(
            arguments.onlyWord(
                "export needs one prefix, or '' for all keys. Redirect the output with > FILE"));
    var store = new LiveStore(session, "export must read every key with the prefix");
    try {
      export(
          prefix,
          revision(arguments, session, store.revision(KeySpan.prefixOrAll(prefix))),
          arguments.isOn("include-leased"),
          store,
          session.terminal());
    } catch (AccessDeniedException e) {
      throw store.explain(e);
    }
    return 0;
  }

  private static long revision(Arguments arguments, Session session, long newest)
      throws CtlException {
    if (!arguments.isGiven("at")) {
      return newest;
    }
    var moment =
        Moment.parse("--at", arguments.text("at"), ZonedDateTime.now(ZoneId.systemDefault()));
    if (moment instanceof Moment.Revision(long number) && number > newest) {
      throw CtlException.failed(
          "revision %d does not exist: the cluster is at revision %d".formatted(number, newest));
    }
    return new InspectClient(session, true).revisionAt(moment);
  }

  private static void export(
      ByteString prefix, long revision, boolean includeLeased, LiveStore store, Terminal terminal)
      throws CtlException {
    var writer = new ExportWriter(terminal.out(), prefix);
    var exported = new KeyCount(terminal, "Exported");
    var skipped = new KeyCount(terminal, "Skipped");
    boolean complete =
        store.keys(
            KeySpan.prefixOrAll(prefix),
            revision,
            kv -> {
              if (includeLeased || kv.getLease() == 0) {
                writer.add(kv);
                exported.add();
              } else {
                skipped.add();
              }
            });
    if (!complete) {
      throw CtlException.failed(
          "revision "
              + revision
              + " is compacted, so the export is incomplete. Export a newer"
              + " revision, or restore a backup with `keelson snapshot restore`");
    }
    writer.finish();
    terminal.say("Exported %s at revision %d.".formatted(KeyCount.text(exported.keys()), revision));
    if (skipped.keys() > 0) {
      terminal.say(
          "Skipped %s with a lease. Add --include-leased to export them."
              .formatted(KeyCount.text(skipped.keys())));
    } else if (exported.keys() == 0 && !prefix.isEmpty()) {
      terminal.say(
          "Note: no key has the prefix " + Escaped.line(prefix) + ". It is not a pattern.");
    }
    if (exported.keys() == 0) {
      terminal.say(
          "Warning: the export is empty. An import of it with --prune deletes all keys of its"
              + " destination.");
    }
  }
}
