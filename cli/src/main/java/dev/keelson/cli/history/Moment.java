package dev.keelson.cli.history;

import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.print.Escaped;
import java.time.DateTimeException;
import java.time.ZonedDateTime;

/** A point in a store's history, as a user names it. */
public sealed interface Moment {
  /** A revision, which is at least 1. */
  record Revision(long number) implements Moment {}

  /**
   * A time, which may be in the future.
   *
   * @param time in the zone that the user gave, or else in the zone that was assumed
   */
  record Time(ZonedDateTime time) implements Moment {}

  /**
   * Parses a revision (digits only), a time such as {@code 14:05} or {@code 2026-12-26 14:05}, or
   * an age such as {@code 10m}.
   *
   * @param flag names the text in an error, such as {@code --since}
   * @param now in the zone to assume
   */
  static Moment parse(String flag, String text, ZonedDateTime now) throws CtlException {
    String bare = text.strip();
    try {
      if (!bare.matches("-?[0-9]+")) {
        return new Time(TimeParser.parse(bare, now));
      }
      if (!bare.matches("0*[1-9][0-9]{0,18}")) {
        throw new NumberFormatException();
      }
      return new Revision(Long.parseLong(bare));
    } catch (NumberFormatException e) {
      throw invalid(flag, text, "a revision must be between 1 and " + Long.MAX_VALUE);
    } catch (DateTimeException e) {
      throw invalid(flag, text, String.valueOf(e.getMessage()));
    }
  }

  private static CtlException invalid(String flag, String text, String why) {
    return CtlException.badArgs(Escaped.line(flag + "=" + text + ": " + why));
  }
}
