package dev.keelson.cli.history;

import dev.keelson.api.inspect.ChangesRequest;
import dev.keelson.api.inspect.ChangesResponse;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.RevisionResponse;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.RowLimit;
import java.time.DateTimeException;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** {@code log}: lists changes with their time and client, newest first. */
public final class LogCommand extends BrowseCommand {
  private static final int REVISIONS_PER_CALL = 1_000;

  @Override
  public String name() {
    return "log";
  }

  @Override
  public String synopsis() {
    return "[PREFIX]";
  }

  @Override
  public String summary() {
    return "list changes with their time and client, newest first";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.text("since", "", "start at this revision or time, such as 14:05 or 10m"),
        Flag.text("until", "", "end at this revision or time"),
        Flag.number("limit", 100, "maximum number of revisions; 0 or --since removes the default"),
        RowLimit.ALL,
        Flag.text("client", "", "only the changes of this client: NAME, ADDRESS or NAME@ADDRESS"),
        Flag.list("change", "", "only changes of these kinds: create, update or delete"),
        Flag.number("keys", 10, "keys to list for each revision; 0 or -w json lists all"),
        CONSISTENCY);
  }

  @Override
  void run(Arguments arguments, Browser browser) throws CtlException {
    boolean unlimited = arguments.isGiven("since") && !arguments.isGiven("limit");
    long limit = unlimited ? Long.MAX_VALUE : RowLimit.of(arguments);
    long keys = browser.printsJson() ? Long.MAX_VALUE : limit(arguments, "keys");
    var request =
        ChangesRequest.newBuilder()
            .setPrefix(prefix(arguments))
            .setLimit(limit < REVISIONS_PER_CALL ? (int) limit + 1 : REVISIONS_PER_CALL)
            .setKeysPerRevision((int) Math.min(keys, Integer.MAX_VALUE))
            .setLinearizable(browser.client().linearizable());
    setFilters(request, arguments);
    setRange(request, arguments, browser);
    var printer = new ChangePrinter(browser, limit, keys);
    ChangesResponse page;
    try (printer) {
      do {
        page = browser.client().call(InspectGrpc.getChangesMethod(), request.build());
        if ((request.hasClient() || request.getKindsCount() > 0) && !page.getFiltered()) {
          throw CtlException.failed(
              "the member runs an older release, which does not support --client and --change");
        }
        long current = page.getHeader().getRevision();
        // A script that polls asks for the revision after the last one that it has seen.
        browser.rejectFuture("since", current + 1, current);
        browser.rejectFuture("until", current, current);
        page.getRevisionsList().forEach(printer::add);
        request.setCursor(page.getCursor());
      } while (!page.getCursor().isEmpty() && !printer.isFull());
    }
    printer.finish(request.getPrefix(), page);
  }

  private static void setFilters(ChangesRequest.Builder request, Arguments arguments)
      throws CtlException {
    if (arguments.isGiven("client")) {
      request.setClient(arguments.client("client"));
    }
    for (String kind : arguments.isGiven("change") ? arguments.list("change") : List.<String>of()) {
      if (!List.of("create", "update", "delete").contains(kind)) {
        throw CtlException.badArgs(
            "--change must be create, update or delete, or several of them with commas");
      }
      request.addKinds(ChangesRequest.Kind.valueOf(kind.toUpperCase(Locale.ROOT)));
    }
  }

  /** The first revision of a period that starts at this moment. */
  static long firstRevision(Moment since, Browser browser) throws CtlException {
    return switch (since) {
      case Moment.Revision(long number) -> number;
      case Moment.Time(ZonedDateTime time) -> {
        browser.say("Since " + Times.withZone(time) + ".");
        yield lookUp(time.minusNanos(1), browser).getLatestRevision() + 1;
      }
    };
  }

  private static void setRange(ChangesRequest.Builder request, Arguments arguments, Browser browser)
      throws CtlException {
    Optional<Moment> since =
        arguments.isGiven("since") ? Optional.of(browser.moment("since")) : Optional.empty();
    Optional<Moment> until =
        arguments.isGiven("until") ? Optional.of(browser.moment("until")) : Optional.empty();
    if (since.isPresent() && until.isPresent() && isAfter(since.get(), until.get())) {
      // At 14:20, --since=14:00 --until=14:30 does not mean yesterday's 14:30.
      until =
          Optional.of(
              laterToday(arguments.text("until"), since.get(), browser.now()).orElse(until.get()));
    }
    if (since.isPresent() && until.isPresent() && isAfter(since.get(), until.get())) {
      throw CtlException.badArgs(
          "--since (%s) is after --until (%s)".formatted(text(since.get()), text(until.get())));
    }
    if (since.isPresent()) {
      request.setMinRevision(firstRevision(since.get(), browser));
    }
    if (until.isPresent()) {
      request.setMaxRevision(
          switch (until.get()) {
            case Moment.Revision(long number) -> number;
            case Moment.Time(ZonedDateTime time) -> {
              browser.say("Until " + Times.withZone(time) + ".");
              yield lookUp(time, browser).getEarliestRevision();
            }
          });
    }
  }

  /** Today's occurrence of a time of day, if the text is one and the period began today. */
  static Optional<Moment> laterToday(String text, Moment since, ZonedDateTime now) {
    if (since instanceof Moment.Time(var start)
        && start.withZoneSameInstant(now.getZone()).toLocalDate().equals(now.toLocalDate())) {
      try {
        return Optional.of(new Moment.Time(TimeParser.parse("today " + text.strip(), now)));
      } catch (DateTimeException e) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  private static RevisionResponse lookUp(ZonedDateTime time, Browser browser) throws CtlException {
    RevisionResponse found = browser.client().lookUp(time);
    long first = Math.max(found.getEarliestRevision() + 1, found.getCompactRevision());
    long last = found.getLatestRevision();
    if (first <= last) {
      browser.say(
          ("Revisions %d to %d have no recorded time and are left out."
                  + " To list them, use --since=%d --until=%d.")
              .formatted(first, last, first, last));
    }
    return found;
  }

  private static boolean isAfter(Moment since, Moment until) {
    return switch (since) {
      case Moment.Revision(long first) ->
          until instanceof Moment.Revision(long last) && first > last;
      case Moment.Time(var first) -> until instanceof Moment.Time(var last) && first.isAfter(last);
    };
  }

  private static String text(Moment moment) {
    return switch (moment) {
      case Moment.Revision(long number) -> "revision " + number;
      case Moment.Time(ZonedDateTime time) -> Times.withZone(time);
    };
  }
}
