package dev.keelson.server.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command that a message offers. Its text can be pasted into any POSIX shell. It is one line of
 * printable ASCII without backticks, so no locale or escaping changes it, and a message can enclose
 * it in backticks.
 *
 * @param name the program, the command and any constant flags, which are not quoted
 * @param flags each {@code --name} or {@code --name=value}
 */
public record ShellCommand(String name, List<String> operands, List<String> flags) {
  private static final Pattern PLAIN = Pattern.compile("[\\w@%+:,./-][\\w@%+=:,./-]*");
  private static final Pattern PRINTABLE = Pattern.compile("[ -~&&[^`]]*");

  /** Commands represent a byte that is not UTF-8 as this surrogate plus its value. */
  private static final int RAW_BYTE = 0xdc00;

  public static ShellCommand of(String name, String... operands) {
    return of(name, List.of(operands));
  }

  public static ShellCommand of(String name, List<String> operands) {
    return new ShellCommand(name, operands, List.of());
  }

  public ShellCommand with(String... more) {
    return with(List.of(more));
  }

  public ShellCommand with(List<String> more) {
    return new ShellCommand(name, operands, Stream.concat(flags.stream(), more.stream()).toList());
  }

  /** The text in backticks, for use in a sentence. */
  public String inline() {
    return "`" + this + "`";
  }

  @Override
  public String toString() {
    boolean needsDashes = operands.stream().anyMatch(word -> word.matches("(?s)-.+"));
    var words = new ArrayList<>(List.of(name));
    flags.forEach(flag -> words.add(quoteFlag(flag)));
    var quoted = operands.stream().map(ShellCommand::quote).toList();
    if (needsDashes) {
      words.add("--");
    }
    words.addAll(needsDashes ? words.size() : 1, quoted);
    return String.join(" ", words);
  }

  /** Quotes the value of {@code name=value}, which may be a flag or a variable. */
  public static String quoteFlag(String flag) {
    int value = flag.indexOf('=') + 1;
    return value == 0 ? flag : flag.substring(0, value) + quote(flag.substring(value));
  }

  /** Quotes one word. No shell can pass a zero byte, so such a word becomes a placeholder. */
  public static String quote(String word) {
    if (PLAIN.matcher(word).matches()) {
      return word;
    }
    if (PRINTABLE.matcher(word).matches()) {
      return "'" + word.replace("'", "'\\''") + "'";
    }
    if (word.indexOf(0) >= 0) {
      return "TEXT_WITH_A_ZERO_BYTE";
    }
    // dash lacks $'...', and $(...) drops final line feeds. IFS ends with one by default.
    int end = word.length();
    while (word.startsWith("\n", end - 1)) {
      end--;
    }
    var format = new StringBuilder();
    word.substring(0, end).codePoints().forEach(letter -> appendForPrintf(format, letter));
    return "\"$(printf '%s')%s\"".formatted(format, "${IFS#??}".repeat(word.length() - end));
  }

  private static void appendForPrintf(StringBuilder format, int letter) {
    boolean isOption = letter == '-' && format.isEmpty();
    if (letter >= ' ' && letter <= '~' && "%\\'\"`!".indexOf(letter) < 0 && !isOption) {
      format.append((char) letter);
    } else if ((letter & ~0xff) == RAW_BYTE) {
      format.append("\\%03o".formatted(letter & 0xff));
    } else {
      for (byte next : Character.toString(letter).getBytes(UTF_8)) {
        format.append("\\%03o".formatted(next));
      }
    }
  }
}
