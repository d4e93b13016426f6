package dev.keelson.cli.ctl;

import java.util.Locale;
import java.util.Set;

/** Asks the user to confirm an action. */
public final class Prompt {
  private Prompt() {}

  /** Whether standard input and output are a terminal. */
  public static boolean isPossible(Terminal terminal) {
    return terminal.isOfProcess() && terminal.screen().isPresent();
  }

  /** Any response but yes, and the end of the input, mean no. */
  public static boolean confirms(Terminal terminal, String question) throws CtlException {
    terminal.out().flush();
    terminal.screen().ifPresent(screen -> screen.accept(question + " [y/N] "));
    String response = terminal.line().orElse("").strip().toLowerCase(Locale.ROOT);
    return Set.of("y", "yes").contains(response);
  }
}
