package dev.keelson.cli.usage;

import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.usage.ClientsRequest;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Failures;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.RowLimit;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.history.InspectClient;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.maintenance.usage.LoadReport;
import java.time.Duration;
import java.util.List;

/** {@code top}: the busiest clients, prefixes and keys of the whole cluster. */
public final class TopCommand implements CtlCommand {
  private static final Flag ONCE =
      Flag.on("once", "print one report and exit; the default with -w json or without a terminal");
  private static final Flag SORT = Flag.text("sort", "calls", "sort by calls, bytes or time");
  private static final Flag LIMIT =
      Flag.number("limit", 10, "rows in each table, up to 200; 0 for 200");
  private static final Flag WINDOW =
      Flag.duration("window", "15s", "period that the rates cover, from 5s to 1m");
  private static final Flag INTERVAL =
      Flag.duration("interval", "2s", "time between refreshes, from 500ms to 1h");

  /** The summary, the headings and blank lines of three tables, and a missing member. */
  private static final int OTHER_LINES = 9;

  private static final int TABLES = 3;
  private static final int SLOW_CALLS = 5;

  @Override
  public String name() {
    return "top";
  }

  @Override
  public String summary() {
    return "show the busiest clients, prefixes and keys";
  }

  @Override
  public List<Flag> flags() {
    return List.of(ONCE, SORT, LIMIT, RowLimit.ALL, WINDOW, INTERVAL);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON, Format.TABLE);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    var request = request(arguments);
    var interval = duration(arguments, INTERVAL, Duration.ofMillis(500), Duration.ofHours(1));
    var report = ask(session, request);
    if (session.settings().format() == Format.JSON) {
      session.out().line(report.json());
    } else if (arguments.isOn(ONCE.name()) || session.terminal().screen().isEmpty()) {
      report.lines(SLOW_CALLS).forEach(session.out()::escapedLine);
    } else {
      refresh(
          session,
          request,
          interval,
          arguments.isGiven(LIMIT.name()) || arguments.isOn(RowLimit.ALL.name()));
    }
    return 0;
  }

  private static ClientsRequest request(Arguments arguments) throws CtlException {
    arguments.requireNoWords("top takes no arguments");
    long limit = RowLimit.of(arguments);
    if (limit != Long.MAX_VALUE && limit > LoadReport.MAX_ROWS) {
      throw CtlException.badArgs("--limit must be at most 200");
    }
    var order =
        switch (arguments.text(SORT.name())) {
          case "calls" -> ClientsRequest.Order.CALLS;
          case "bytes" -> ClientsRequest.Order.BYTES;
          case "time" -> ClientsRequest.Order.TIME;
          default -> throw CtlException.badArgs("--sort must be calls, bytes or time");
        };
    var window = duration(arguments, WINDOW, Duration.ofSeconds(5), Duration.ofMinutes(1));
    return ClientsRequest.newBuilder()
        .setLimit((int) Math.min(limit, LoadReport.MAX_ROWS))
        .setOrder(order)
        .setWindowSeconds((int) window.toSeconds())
        .build();
  }

  private static Duration duration(Arguments arguments, Flag flag, Duration min, Duration max)
      throws CtlException {
    var value = arguments.duration(flag.name());
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw CtlException.badArgs("--" + flag.name() + " must be the " + flag.help());
    }
    return value;
  }

  private static TopReport ask(Session session, ClientsRequest request) throws CtlException {
    try {
      return new TopReport(
          new InspectClient(session, false).call(InspectGrpc.getClientsMethod(), request));
    } catch (AccessDeniedException e) {
      throw Failures.needsRoot(e);
    }
  }

  /** Runs until it is interrupted. An outage is the time when it is needed most. */
  private static void refresh(
      Session session, ClientsRequest request, Duration interval, boolean limitIsGiven) {
    while (true) {
      var screen = Screen.current();
      int fitting = Math.clamp((screen.lines() - OTHER_LINES) / TABLES, 1, request.getLimit());
      var next = limitIsGiven ? request : request.toBuilder().setLimit(fitting).build();
      List<String> lines;
      try {
        lines = ask(session, next).lines(SLOW_CALLS);
      } catch (CtlException | KeelsonException e) {
        lines =
            List.of("Failed to refresh; retrying.", Escaped.line(String.valueOf(e.getMessage())));
      }
      session.out().text(screen.frame(lines));
      session.out().flush();
      try {
        Thread.sleep(interval);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }
}
