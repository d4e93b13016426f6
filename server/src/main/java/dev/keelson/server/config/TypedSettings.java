package dev.keelson.server.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Converts settings to numbers, sizes, durations, switches and words. A refusal names what is
 * allowed.
 */
record TypedSettings(Settings settings) {
  private static final long KIBIBYTE = 1L << 10;
  private static final long MEBIBYTE = 1L << 20;
  private static final long GIBIBYTE = 1L << 30;

  /** See {@link Settings#refuse}. */
  ConfigException refuse(Flag flag, String reason) {
    return settings.refuse(flag, reason);
  }

  /** The text without white space around it. */
  String stripped(Flag flag) {
    return settings.text(flag).strip();
  }

  /** One of a few words, in lower case; the setting may have any case. */
  String word(Flag flag) {
    return stripped(flag).toLowerCase(Locale.ROOT);
  }

  /** An absolute path; relative ones begin where the process was started. */
  Path path(Flag flag, String text) throws ConfigException {
    try {
      return Path.of(text).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw refuse(flag, PathRefusal.reason(e));
    }
  }

  /** A file; empty if none is named. */
  Optional<Path> file(Flag flag) throws ConfigException {
    String text = stripped(flag);
    return text.isEmpty() ? Optional.empty() : Optional.of(path(flag, text));
  }

  /** The elements of a list between commas; none if the text is blank. */
  List<String> list(Flag flag) throws ConfigException {
    String text = settings.text(flag);
    var elements = new ArrayList<String>();
    for (String element : text.isBlank() ? new String[0] : text.split(",", -1)) {
      if (element.isBlank()) {
        throw refuse(flag, "has an empty element");
      }
      elements.add(element.strip());
    }
    return elements;
  }

  boolean isOn(Flag flag) throws ConfigException {
    return Switch.parse(settings.text(flag))
        .orElseThrow(() -> refuse(flag, "must be true or false"));
  }

  long number(Flag flag, long least, long most) throws ConfigException {
    long value =
        WholeNumber.parse(stripped(flag))
            .orElseThrow(() -> refuse(flag, "must be an integer" + alsoWithin(least, most)));
    return within(flag, value, least, most);
  }

  /** A number of bytes, plain as in etcd, or with KiB, MiB or GiB. */
  long bytes(Flag flag, long least, long most) throws ConfigException {
    String text = stripped(flag);
    long unit = text.endsWith("KiB") ? KIBIBYTE : text.endsWith("MiB") ? MEBIBYTE : 1;
    unit = text.endsWith("GiB") ? GIBIBYTE : unit;
    String digits = unit == 1 ? text : text.substring(0, text.length() - 3).strip();
    long value =
        WholeNumber.parse(digits, unit)
            .orElseThrow(
                () ->
                    refuse(
                        flag,
                        "must be a number of bytes, such as 1048576, 64MiB or 8GiB"
                            + alsoWithin(least, most)));
    return within(flag, value, least, most);
  }

  /** A duration in nanoseconds; empty if the text is none. Zero needs no unit. */
  OptionalLong nanos(Flag flag) {
    String text = stripped(flag);
    return text.equals("0") ? OptionalLong.of(0) : GoDuration.parse(text);
  }

  private long within(Flag flag, long value, long least, long most) throws ConfigException {
    if (value < least || value > most) {
      throw refuse(flag, "must be " + range(least, most));
    }
    return value;
  }

  private static String alsoWithin(long least, long most) {
    return least == Long.MIN_VALUE ? "" : ", " + range(least, most);
  }

  private static String range(long least, long most) {
    return most == Long.MAX_VALUE ? least + " or more" : "from " + least + " to " + most;
  }
}
