package dev.keelson.cli.ctl;

import dev.keelson.client.KeelsonException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Reads watches from standard input, one a line, and prints the changes of all. */
final class WatchConsole {
  private final Session session;
  private final ChangePrinter printer;
  private final List<Changes> watches = new ArrayList<>();

  WatchConsole(Session session) {
    this.session = session;
    this.printer = new ChangePrinter(session);
  }

  /** Returns the reason for the end, which is that of the input. */
  CtlException run() throws CtlException {
    // Here rather than in the threads of the watches, which share it.
    var _ = session.client();
    var in = session.terminal().lines();
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        take(line);
      }
      return new CtlException(CtlException.BAD_INPUT, "error reading watch request line: EOF");
    } catch (IOException e) {
      return new CtlException(
          CtlException.BAD_INPUT, "error reading watch request line: " + e.getMessage());
    }
  }

  /** A mistake in a line does not end the watches of those before it. */
  private void take(String line) {
    try {
      List<String> words = Quoted.words(line);
      if (words.isEmpty()) {
        session.terminal().say("Invalid command: " + line + " (watch and progress supported)");
        return;
      }
      switch (words.getFirst()) {
        case "watch" -> watch(words.subList(1, words.size()));
        case "progress" -> watches.forEach(Changes::askForProgress);
        default -> session.terminal().say("Invalid command " + line + " (only support watch)");
      }
    } catch (CtlException e) {
      session.terminal().say("Invalid command " + line + " (" + e.line() + ")");
    }
  }

  private void watch(List<String> words) throws CtlException {
    var arguments = Arguments.parse(words, WatchCommand.FLAGS);
    var changes = new Changes(session, WatchCommand.request(arguments, session.call()));
    watches.add(changes);
    var thread =
        new Thread(() -> follow(changes, arguments.wordsAfterDashes()), "watch-" + watches.size());
    thread.setDaemon(true);
    thread.start();
  }

  private void follow(Changes changes, List<String> program) {
    try {
      changes.deliverTo(response -> printer.take(response, program));
    } catch (CtlException e) {
      end(e.line(), e.exitCode());
    } catch (KeelsonException e) {
      end(session.line(e), CtlException.FAILED);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the program although the input does not, as nobody may be there to end it. */
  private void end(String line, int exitCode) {
    if (!line.isEmpty()) {
      session.terminal().say("Error: " + line);
    }
    session.out().flush();
    Runtime.getRuntime().halt(exitCode);
  }
}
