package dev.keelson.cli.ctl;

import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.ClientSelector;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.server.config.FlagSuggestion;
import dev.keelson.server.config.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Parses a command's arguments like etcdctl: flags may be anywhere before {@code --}. */
public final class Arguments {
  private final Map<String, Flag> flags = new HashMap<>();
  private final Map<String, String> values = new HashMap<>();
  private final List<String> words = new ArrayList<>();

  /** The number of words before {@code --}; all if there is none. */
  private int ownWords = Integer.MAX_VALUE;

  /** Whether numbers have Go's syntax, in which 0x10 is 16 and 010 is 8. */
  private boolean goNumbers;

  private Arguments(Collection<Flag> known) {
    known.forEach(flag -> flags.put(flag.name(), flag));
  }

  static Arguments parse(List<String> given, Collection<Flag> known) throws CtlException {
    return parse(given, known, Program.KEELSON);
  }

  static Arguments parse(List<String> given, Collection<Flag> known, Program program)
      throws CtlException {
    var arguments = new Arguments(known);
    arguments.goNumbers = program != Program.KEELSON;
    int next = 0;
    while (next < given.size()) {
      next = arguments.take(given, next);
    }
    return arguments;
  }

  /** Parses flags that have no shorthands, so that {@code -name} means {@code --name}. */
  public static Arguments parseLongFlags(List<String> given, Collection<Flag> known)
      throws CtlException {
    var arguments = new Arguments(known);
    var line = new ArrayList<>(given);
    int next = 0;
    while (next < line.size()) {
      if (line.get(next).matches("-[^-].*")) {
        line.set(next, "-" + line.get(next));
      }
      next = arguments.take(line, next);
    }
    return arguments;
  }

  /** Parses the flags before the first word, and returns the position of that word. */
  static int firstWord(List<String> given, Collection<Flag> known) throws CtlException {
    var arguments = new Arguments(known);
    int next = 0;
    while (next < given.size() && given.get(next).length() > 1 && given.get(next).startsWith("-")) {
      next = arguments.take(given, next);
    }
    return Math.min(next, given.size());
  }

  private int take(List<String> given, int at) throws CtlException {
    String word = given.get(at);
    if (word.equals("--")) {
      ownWords = words.size();
      words.addAll(given.subList(at + 1, given.size()));
      return given.size();
    }
    if (word.length() < 2 || !word.startsWith("-")) {
      words.add(word);
      return at + 1;
    }
    return word.startsWith("--") ? takeLong(given, at) : takeShort(given, at);
  }

  private int takeLong(List<String> given, int at) throws CtlException {
    String bare = given.get(at).substring(2);
    int equals = bare.indexOf('=');
    String name = equals < 0 ? bare : bare.substring(0, equals);
    Flag flag = flags.get(name);
    if (flag == null) {
      throw unknown(name);
    }
    if (equals >= 0) {
      set(flag, bare.substring(equals + 1));
      return at + 1;
    }
    return takeValue(flag, given, at);
  }

  /** Parses {@code -w json}, {@code -w=json} or {@code -wjson}; switches can be combined. */
  private int takeShort(List<String> given, int at) throws CtlException {
    String letters = given.get(at).substring(1);
    for (int i = 0; i < letters.length(); i++) {
      String letter = letters.substring(i, i + 1);
      Flag flag = shorthand(letter, given.get(at));
      String rest = letters.substring(i + 1);
      if (rest.startsWith("=") || (!flag.isSwitch() && !rest.isEmpty())) {
        set(flag, rest.startsWith("=") ? rest.substring(1) : rest);
        return at + 1;
      }
      if (!flag.isSwitch()) {
        return takeValue(flag, given, at);
      }
      set(flag, "true");
    }
    return at + 1;
  }

  private Flag shorthand(String letter, String word) throws CtlException {
    for (Flag flag : flags.values()) {
      if (flag.shorthand().equals(letter)) {
        return flag;
      }
    }
    throw CtlException.failed("unknown shorthand flag: '" + letter + "' in " + word);
  }

  private int takeValue(Flag flag, List<String> given, int at) throws CtlException {
    if (flag.isSwitch()) {
      set(flag, "true");
      return at + 1;
    }
    if (at + 1 == given.size()) {
      throw CtlException.failed("flag needs an argument: --" + flag.name());
    }
    set(flag, given.get(at + 1));
    return at + 2;
  }

  private CtlException unknown(String name) {
    String meant =
        FlagSuggestion.nearest(name, flags.keySet())
            .map(nearest -> "; did you mean --" + nearest + "?")
            .orElse("");
    return CtlException.failed("unknown flag: --" + name + meant);
  }

  private void set(Flag flag, String value) throws CtlException {
    String meant = flag.isSwitch() ? truth(value) : value;
    check(flag, "--" + flag.name(), meant);
    if (flag.kind() == Flag.Kind.LIST && values.containsKey(flag.name())) {
      values.merge(flag.name(), meant, (before, more) -> before + "," + more);
    } else {
      values.put(flag.name(), meant);
    }
  }

  /** Parses a boolean as Go does. */
  private static String truth(String value) {
    return switch (value) {
      case "1", "t", "T", "TRUE", "True" -> "true";
      case "0", "f", "F", "FALSE", "False" -> "false";
      default -> value;
    };
  }

  /** Sets a flag that the command line does not have. */
  void otherwise(Flag flag, String source, String value) throws CtlException {
    if (!values.containsKey(flag.name())) {
      String meant = flag.isSwitch() ? truth(value) : value;
      check(flag, source, meant);
      values.put(flag.name(), meant);
    }
  }

  private void check(Flag flag, String source, String value) throws CtlException {
    String wanted =
        switch (flag.kind()) {
          case TEXT, LIST -> "";
          case SWITCH -> value.equals("true") || value.equals("false") ? "" : "true or false";
          case NUMBER -> isNumber(value) ? "" : "a number";
          case DURATION -> GoDuration.parse(value).isPresent() ? "" : "a duration such as 5s";
        };
    if (!wanted.isEmpty()) {
      throw CtlException.failed(source + "=" + value + ": must be " + wanted);
    }
  }

  private boolean isNumber(String value) {
    try {
      long _ = parseNumber(value);
      return true;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  private long parseNumber(String text) {
    if (!goNumbers || text.matches("[1-9][0-9]*|0")) {
      return Long.parseLong(text);
    }
    String plain = text.toLowerCase(Locale.ROOT).replaceAll("(?<=[0-9a-fox])_(?=[0-9a-f])", "");
    return plain.matches("[+-]?0b[01]+")
        ? Long.parseLong(plain.replace("0b", ""), 2)
        : Long.decode(plain.replaceFirst("^([+-]?0)o", "$1").replace('#', '?'));
  }

  /** Refuses bytes that a text field of the API cannot hold, rather than sending other ones. */
  static String utf8(String what, String text) throws CtlException {
    if (!RawText.isUtf8(text)) {
      throw CtlException.failed(what + " is not valid UTF-8");
    }
    return text;
  }

  public String text(String name) {
    return values.getOrDefault(name, known(name).initial());
  }

  /** The parts of a list, without spaces around them. */
  public List<String> list(String name) {
    return Arrays.stream(text(name).split(",", -1)).map(String::strip).toList();
  }

  /** The parts of a list that are not empty, without CSV quotes around them. */
  List<String> items(String name) {
    var items = new ArrayList<String>();
    for (String part : list(name)) {
      String item = part;
      if (item.length() > 1 && item.startsWith("\"") && item.endsWith("\"")) {
        item = item.substring(1, item.length() - 1).strip();
      }
      if (!item.isEmpty()) {
        items.add(item);
      }
    }
    return List.copyOf(items);
  }

  public boolean isOn(String name) {
    return text(name).equals("true");
  }

  /** Whether the flag was set, on the command line or by a variable. */
  public boolean isGiven(String name) {
    return values.containsKey(name);
  }

  public long number(String name) {
    return parseNumber(text(name));
  }

  /** A flag that names a client. */
  public ClientSelector client(String name) throws CtlException {
    try {
      return ClientSelectors.parse(utf8("--" + name, text(name)));
    } catch (IllegalArgumentException e) {
      throw CtlException.badArgs(String.valueOf(e.getMessage()));
    }
  }

  /** Replaces the value of a flag. */
  void replace(String name, String value) {
    values.put(name, value);
  }

  public Duration duration(String name) {
    return Duration.ofNanos(GoDuration.parse(text(name)).orElseThrow());
  }

  /** A duration for which zero means the default. */
  Duration timeout(String name) {
    Duration given = duration(name);
    return given.isPositive()
        ? given
        : Duration.ofNanos(GoDuration.parse(known(name).initial()).orElseThrow());
  }

  private Flag known(String name) {
    Flag flag = flags.get(name);
    if (flag == null) {
      throw new IllegalArgumentException("the command has no flag --" + name);
    }
    return flag;
  }

  /** The words that are not flags. */
  public List<String> words() {
    return words;
  }

  /** Returns the argument of a command that takes exactly one, or fails with this message. */
  public String onlyWord(String otherwise) throws CtlException {
    if (words.size() != 1) {
      throw CtlException.badArgs(otherwise);
    }
    return words.getFirst();
  }

  /** Fails with this message if the command has arguments. */
  public void requireNoWords(String otherwise) throws CtlException {
    if (!words.isEmpty()) {
      throw CtlException.badArgs(otherwise);
    }
  }

  /** The words before {@code --}. */
  List<String> wordsBeforeDashes() {
    return words.subList(0, Math.min(ownWords, words.size()));
  }

  /** The words after {@code --}. */
  List<String> wordsAfterDashes() {
    return words.subList(Math.min(ownWords, words.size()), words.size());
  }
}
