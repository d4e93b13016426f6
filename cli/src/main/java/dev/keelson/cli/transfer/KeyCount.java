package dev.keelson.cli.transfer;

import dev.keelson.cli.ctl.Terminal;
import java.util.Locale;

/** Counts keys, and reports the progress of a long transfer on standard error. */
final class KeyCount {
  private static final int REPORTED = 100_000;

  private final Terminal terminal;
  private final String verb;
  private long keys;

  KeyCount(Terminal terminal, String verb) {
    this.terminal = terminal;
    this.verb = verb;
  }

  void add() {
    if (++keys % REPORTED == 0) {
      terminal.say(verb + " " + text(keys) + "...");
    }
  }

  long keys() {
    return keys;
  }

  static String text(long keys) {
    return String.format(Locale.ROOT, keys == 1 ? "%,d key" : "%,d keys", keys);
  }
}
