package dev.keelson.cli.history;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.ValueResponse;
import dev.keelson.api.inspect.Version;
import dev.keelson.api.inspect.VersionsRequest;
import dev.keelson.api.inspect.VersionsResponse;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.JsonObject;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.server.support.ShellCommand;
import java.time.ZoneId;
import java.util.List;

/** {@code diff}: shows how the value of a key differs between two revisions. */
public final class DiffCommand extends BrowseCommand {
  /** A value as of a revision. */
  private record Side(long revision, ValueResponse value) {
    String heading(ByteString key, Browser browser) throws CtlException {
      if (value.hasVersion()) {
        return HistoryCommand.describe(value.getVersion(), browser.zone());
      }
      return lastChange(key, revision, browser).getVersionsList().stream()
          .filter(Version::getDeleted)
          .map(delete -> "deleted at " + HistoryCommand.describe(delete, browser.zone()))
          .findFirst()
          .orElse("does not exist at revision " + revision);
    }

    String json(ZoneId zone) {
      return value.hasVersion()
          ? JsonObject.escaped(fields -> JsonList.version(fields, value.getVersion(), zone))
          : "null";
    }
  }

  @Override
  public String name() {
    return "diff";
  }

  @Override
  public String synopsis() {
    return "KEY";
  }

  @Override
  public String summary() {
    return "show how the value of a key changed between two revisions";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.text(
            "from",
            "",
            "revision or time, such as 14:05 or 10m; the default is before the last change"),
        Flag.text("to", "", "revision or time; the default is now"),
        Flag.text("since", "", "the same as --from"),
        Flag.text("until", "", "the same as --to"),
        DECODE,
        REVEAL,
        CONSISTENCY);
  }

  @Override
  void run(Arguments arguments, Browser browser) throws CtlException {
    ByteString key = key(arguments);
    long fromRevision = browser.revision(either("from", "since", arguments));
    long toRevision = browser.revision(either("to", "until", arguments));
    ValueResponse newer = browser.value(key, toRevision, false);
    var to = new Side(toRevision == 0 ? newer.getHeader().getRevision() : toRevision, newer);
    Side from =
        fromRevision == 0
            ? beforeLastChange(key, to.revision(), browser)
            : new Side(fromRevision, browser.value(key, fromRevision, false));
    if (!from.value().hasVersion() && !newer.hasVersion()) {
      throw CtlException.failed(
          "%s exists neither at revision %d nor at revision %d: see %s"
              .formatted(
                  Escaped.line(key),
                  from.revision(),
                  to.revision(),
                  ShellCommand.of("keelson history", RawText.of(key)).inline()));
    }
    boolean decode = arguments.isOn(DECODE.name()) || !isText(from.value()) || !isText(newer);
    List<String> lines =
        UnifiedDiff.of(text(key, from, decode, browser), text(key, to, decode, browser));
    print(key, from, to, lines, browser);
  }

  private static String either(String flag, String synonym, Arguments arguments)
      throws CtlException {
    if (arguments.isGiven(flag) && arguments.isGiven(synonym)) {
      throw CtlException.badArgs("--%s and --%s cannot be used together".formatted(flag, synonym));
    }
    return arguments.isGiven(flag) ? flag : synonym;
  }

  /** Whether the stored bytes can be shown as they are. An absent value is empty text. */
  static boolean isText(ValueResponse value) {
    return !value.getMasked() && List.of("", "text", "json").contains(value.getFormat());
  }

  private static VersionsResponse lastChange(ByteString key, long revision, Browser browser)
      throws CtlException {
    var request =
        VersionsRequest.newBuilder()
            .setKey(key)
            .setMaxRevision(revision)
            .setLimit(1)
            .setLinearizable(browser.client().linearizable());
    return browser.client().call(InspectGrpc.getVersionsMethod(), request.build());
  }

  private static Side beforeLastChange(ByteString key, long revision, Browser browser)
      throws CtlException {
    VersionsResponse found = lastChange(key, revision, browser);
    long compacted = found.getCompactRevision();
    if (found.getVersionsCount() == 0) {
      throw CtlException.failed(
          "no versions of %s up to revision %d".formatted(Escaped.line(key), revision)
              + (compacted > 0 ? ". " + Browser.historyIsCompacted(compacted) : ""));
    }
    Version last = found.getVersions(0);
    long before = last.getRevision() - 1;
    if (before >= compacted) {
      return new Side(before, browser.value(key, before, false));
    }
    if (!last.getDeleted() && last.getVersion() == 1) {
      return new Side(before, ValueResponse.getDefaultInstance());
    }
    throw CtlException.failed(
        "%s last changed at %s, and its previous version is compacted. %s"
            .formatted(
                Escaped.line(key), HistoryCommand.describe(last, browser.zone()), Browser.BACKUPS));
  }

  private static String text(ByteString key, Side side, boolean decode, Browser browser)
      throws CtlException {
    ValueResponse value = side.value();
    if (decode && value.hasVersion()) {
      value = browser.value(key, value.getVersion().getRevision(), true);
      browser.sayNote(value);
    }
    return value.getContent().toStringUtf8();
  }

  private static void print(ByteString key, Side from, Side to, List<String> lines, Browser browser)
      throws CtlException {
    ZoneId zone = browser.zone();
    boolean masked = from.value().getMasked() || to.value().getMasked();
    if (browser.printsJson()) {
      browser
          .out()
          .line(
              JsonObject.escaped(
                  fields ->
                      JsonList.key(fields, key)
                          .flag("masked", masked)
                          .raw("from", from.json(zone))
                          .raw("to", to.json(zone))
                          .text("diff", lines.isEmpty() ? "" : String.join("\n", lines) + "\n")));
      return;
    }
    browser.out().line("--- " + Escaped.line(key) + "  " + from.heading(key, browser));
    browser.out().line("+++ " + Escaped.line(key) + "  " + to.heading(key, browser));
    lines.forEach(line -> browser.out().line(Escaped.block(line)));
    if (masked) {
      browser.say("Secret values are masked, so changes to them are not shown. Use --reveal.");
    } else if (lines.isEmpty() && from.value().hasVersion() && to.value().hasVersion()) {
      boolean same = from.value().getContent().equals(to.value().getContent());
      browser.say(
          same ? "The values are equal." : "The stored bytes differ, but not the decoded text.");
    }
  }
}
