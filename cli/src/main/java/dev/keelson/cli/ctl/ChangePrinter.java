package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.GoText;
import dev.keelson.cli.ctl.print.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Prints changes, and runs a program for each. Several watches may share it. */
final class ChangePrinter {
  /** A program runs after its event was printed, so at most so much waits for it in memory. */
  private static final int BATCH_BYTES = 2 << 20;

  private final Session session;

  ChangePrinter(Session session) {
    this.session = session;
  }

  /**
   * @param program with its arguments; empty for none
   */
  void take(Listing<WatchResponse, Event> events, List<String> program)
      throws CtlException, InterruptedException {
    if (program.isEmpty()) {
      print(events);
      return;
    }
    WatchResponse response = events.fields();
    do {
      var batch = new ArrayList<Event>();
      for (int bytes = 0; bytes < BATCH_BYTES && events.hasNext(); ) {
        batch.add(events.next());
        bytes += batch.getLast().getSerializedSize();
      }
      print(Listing.of(response, batch.iterator()));
      for (Event event : batch) {
        run(program, event, response.getHeader().getRevision());
      }
    } while (events.hasNext());
  }

  private synchronized void print(Listing<WatchResponse, Event> events) {
    WatchResponse response = events.fields();
    Format format = session.settings().format();
    if (response.getCanceled()) {
      String reason = Changes.reason(response);
      session
          .terminal()
          .say(
              "watch was canceled ("
                  + reason
                  + ")"
                  + Failures.remedy(session.call().program(), reason));
    } else if (!events.hasNext() && (format == Format.SIMPLE || session.call().isEtcdctl())) {
      session.out().line("progress notify: " + response.getHeader().getRevision());
    }
    if (!response.getCanceled() || format == Format.JSON || session.call().isEtcdctl()) {
      session.printer().watch(events);
    }
    session.out().flush();
  }

  private void run(List<String> program, Event event, long revision)
      throws CtlException, InterruptedException {
    var variables =
        Map.of(
            "ETCD_WATCH_REVISION", Long.toString(revision),
            "ETCD_WATCH_EVENT_TYPE", GoText.quote(event.getType().name()),
            "ETCD_WATCH_KEY", GoText.quote(event.getKv().getKey()),
            "ETCD_WATCH_VALUE", GoText.quote(event.getKv().getValue()));
    int exitCode = Programs.start(program, variables, session.call()).waitFor();
    if (exitCode != 0) {
      List<String> quoted = program.stream().map(GoText::quote).toList();
      String words = "[" + String.join(" ", quoted) + "]";
      session.terminal().say("command " + words + " error (exit status " + exitCode + ")");
      throw CtlException.withoutLine(CtlException.FAILED);
    }
  }
}
