package dev.keelson.cli.undo;

import dev.keelson.cli.ctl.Prompt;
import dev.keelson.cli.ctl.Terminal;

/** Shows how many keys are done: in place on a terminal, else in a line for each 10%. */
final class Progress implements AutoCloseable {
  private static final String CLEAR_LINE = "\r\u001b[K";
  private static final int PERCENT = 100;
  private static final int LINES = 10;

  private final Terminal terminal;
  private final long total;
  private long lines;
  private boolean drawn;

  Progress(Terminal terminal, long total) {
    this.terminal = terminal;
    this.total = total;
  }

  void show(long done) {
    String line =
        "%s of %s (%d%%)"
            .formatted(TextReport.number(done), TextReport.keys(total), done * PERCENT / total);
    if (Prompt.isPossible(terminal)) {
      drawn = true;
      terminal.screen().ifPresent(screen -> screen.accept(CLEAR_LINE + line));
    } else if (done * LINES / total > lines) {
      lines = done * LINES / total;
      terminal.say(line);
    }
  }

  @Override
  public void close() {
    if (drawn) {
      terminal.screen().ifPresent(screen -> screen.accept(CLEAR_LINE));
    }
  }
}
