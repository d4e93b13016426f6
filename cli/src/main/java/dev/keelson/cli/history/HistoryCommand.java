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
import dev.keelson.cli.ctl.RowLimit;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.cli.ctl.print.Sizes;
import dev.keelson.server.support.ShellCommand;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/** {@code history}: lists the versions of a key, newest first. */
public final class HistoryCommand extends BrowseCommand {
  private static final int PREVIEW_CHARACTERS = 60;

  @Override
  public String name() {
    return "history";
  }

  @Override
  public String synopsis() {
    return "KEY";
  }

  @Override
  public String summary() {
    return "list the versions of a key, newest first";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.text("since", "", "start at this revision or time, such as 14:05 or 10m"),
        Flag.text("until", "", "end at this revision or time"),
        Flag.number("limit", 100, "maximum number of versions; 0 means no limit"),
        RowLimit.ALL,
        DECODE,
        REVEAL,
        CONSISTENCY);
  }

  @Override
  void run(Arguments arguments, Browser browser) throws CtlException {
    ByteString key = key(arguments);
    long limit = RowLimit.of(arguments);
    long since =
        arguments.isGiven("since") ? LogCommand.firstRevision(browser.moment("since"), browser) : 0;
    var request =
        VersionsRequest.newBuilder()
            .setKey(key)
            .setMaxRevision(browser.revision("until"))
            .setLinearizable(browser.client().linearizable());
    var found = new ArrayList<Version>();
    VersionsResponse page;
    boolean reachedSince;
    do {
      page = browser.client().call(InspectGrpc.getVersionsMethod(), request.build());
      found.addAll(page.getVersionsList());
      request.setCursor(page.getCursor());
      reachedSince = found.removeIf(version -> version.getRevision() < since);
    } while (!page.getCursor().isEmpty() && found.size() <= limit && !reachedSince);
    long current = page.getHeader().getRevision();
    browser.rejectFuture("until", current, current);
    List<Version> shown = found.stream().limit(limit).toList();
    boolean more = found.size() > limit;
    long compacted = page.getCompactRevision();
    if (browser.printsJson()) {
      JsonList json = printJson(key, shown, arguments.isOn(DECODE.name()), browser);
      json.finish(
          fields ->
              JsonList.key(fields, key)
                  .text("time_zone", Times.name(browser.zone()))
                  .raw("more", String.valueOf(more))
                  .number("compact_revision", compacted));
      return;
    }
    if (arguments.isOn(DECODE.name())) {
      printDecoded(key, shown, browser);
    } else {
      printTable(key, shown, browser);
    }
    browser.mentionMasks();
    if (more) {
      long next = found.get(shown.size()).getRevision();
      browser.say("Older versions follow. Use --until=" + next + ", or --limit=0 to list all.");
    } else if (reachedSince && found.isEmpty()) {
      browser.say(Escaped.line(key) + " has not changed in this period.");
    } else if (found.isEmpty()) {
      String log =
          browser
              .client()
              .session()
              .followUp()
              .command(ShellCommand.of("keelson log", RawText.of(key)));
      browser.say("No versions of " + Escaped.line(key) + ". For a prefix, use `" + log + "`.");
    }
    if (!more
        && !reachedSince
        && compacted > since
        && (found.isEmpty() || found.getLast().getVersion() != 1)) {
      browser.say(Browser.historyIsCompacted(compacted));
    }
  }

  private static JsonList printJson(
      ByteString key, List<Version> versions, boolean decode, Browser browser) throws CtlException {
    var json = new JsonList(browser.out(), "versions");
    for (Version version : versions) {
      ValueResponse value =
          version.getDeleted()
              ? ValueResponse.getDefaultInstance()
              : browser.value(key, version.getRevision(), decode);
      json.add(
          fields ->
              JsonList.value(JsonList.version(fields, version, browser.zone()), value, decode));
    }
    return json;
  }

  private static void printTable(ByteString key, List<Version> versions, Browser browser)
      throws CtlException {
    String time = "TIME (" + Times.name(browser.zone()) + ")";
    try (var table =
        new Table(browser.out(), "REVISION", time, "CLIENT", "CHANGE", "SIZE", "VALUE")) {
      for (Version version : versions) {
        boolean deleted = version.getDeleted();
        table.add(
            Long.toString(version.getRevision()),
            Times.local(version.getOrigin(), browser.zone()),
            Times.client(version.getOrigin()),
            JsonList.change(deleted, version.getVersion()),
            deleted ? "-" : Sizes.binary(version.getValueBytes()),
            deleted ? "" : preview(browser.valueStart(key, version.getRevision(), false)));
      }
    }
  }

  private static String preview(ValueResponse value) {
    if (value.getMasked()) {
      return "<masked>";
    }
    if (!DiffCommand.isText(value)) {
      return "<" + Escaped.line(value.getKind()) + ">";
    }
    String text = RawText.of(value.getContent());
    boolean isLong = text.codePointCount(0, text.length()) > PREVIEW_CHARACTERS;
    String start =
        isLong ? text.substring(0, text.offsetByCodePoints(0, PREVIEW_CHARACTERS)) : text;
    return Escaped.line(start) + (isLong ? "..." : "");
  }

  private static void printDecoded(ByteString key, List<Version> versions, Browser browser)
      throws CtlException {
    for (Version version : versions) {
      String change = JsonList.change(version.getDeleted(), version.getVersion());
      browser.out().line(change + " at " + describe(version, browser.zone()));
      if (!version.getDeleted()) {
        ValueResponse value = browser.value(key, version.getRevision(), true);
        // Indented, so that a value cannot imitate the heading of another version.
        Escaped.block(value.getContent())
            .lines()
            .forEach(line -> browser.out().line("    " + line));
        browser.sayNote(value);
      }
    }
  }

  /** Such as {@code revision 7, 2026-12-26 14:05:00 UTC, by alice@10.0.0.7}. */
  static String describe(Version version, ZoneId zone) {
    long millis = version.getOrigin().getTimeMillis();
    return "revision %d, %s"
        .formatted(
            version.getRevision(),
            millis == 0
                ? "time and client unknown"
                : Times.withZone(Times.at(millis, zone))
                    + ", "
                    + Times.client(version.getOrigin()));
  }
}
