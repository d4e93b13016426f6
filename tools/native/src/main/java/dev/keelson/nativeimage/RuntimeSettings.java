package dev.keelson.nativeimage;

import dev.keelson.machine.limits.ProcessLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Fits the runtime to a command and to the limits of its cgroup, as the {@code *.jvm} files do for
 * a JVM.
 *
 * @param options values by the names that follow {@code -XX:}
 * @param properties system properties
 * @param ignored the user's options that only a JVM understands
 */
record RuntimeSettings(
    Map<String, String> options, Map<String, String> properties, List<String> ignored) {
  private static final long MEMBER_HEAP_BYTES = 512L << 20;
  private static final long COMMAND_HEAP_BYTES = 1L << 30;
  private static final long DIRECT_BYTES = 1L << 30;

  /** The young generation starts small, and the collector grows it up to this size under load. */
  private static final long YOUNG_BYTES = 64L << 20;

  private static final Pattern SIZE = Pattern.compile("(\\d{1,18})([kmgt]?)");

  private static final String OWN_VARIABLE = "KEELSON_JAVA_OPTS";

  /** In the order in which a JVM reads them. The last value of an option applies. */
  private static final List<String> VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", OWN_VARIABLE, "_JAVA_OPTIONS");

  private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");
  private static final Pattern WORD = Pattern.compile("(?:" + QUOTED + "|\\S)++");

  /** In a JVM, {@code member.jvm} overrides these options of the variables that precede it. */
  private static final Pattern OVERRIDDEN =
      Pattern.compile(
          "-(Xm[sn]|XX:(MinHeap|MaxNew|MaxDirectMemory)Size|XX:.ExitOnOutOfMemoryError"
              + "|Dio.netty.(try|leakDetection|jfr)|Dslf4j|Duser.(language|country)).*");

  private static final Map<String, String> SHORT_NAMES =
      Map.of("-Xmx", "MaxHeapSize", "-Xms", "MinHeapSize", "-Xmn", "MaxNewSize");

  /**
   * Returns the settings for a command.
   *
   * @param processors how many the process may run on, regardless of a CPU quota
   * @param variables the environment
   */
  static RuntimeSettings of(
      CommandLine line, ProcessLimits limits, int processors, Map<String, String> variables) {
    var settings =
        new RuntimeSettings(new LinkedHashMap<>(), new LinkedHashMap<>(), new ArrayList<>());
    boolean takesAllOptions = line.needsMemberHeap() || line.isLoadGenerator();
    for (String variable : VARIABLES) {
      for (String word : wordsOf(variable, variables.getOrDefault(variable, ""))) {
        // Commands often run in a member's environment, and "up" passes the options to its members.
        if (takesAllOptions
            || (isProperty(word) && !variable.equals(OWN_VARIABLE))
            || (word.startsWith("-Xmx") && !line.startsWith("up"))) {
          settings.add(word);
        }
      }
    }
    settings.addMemoryDefaults(line, limits.memoryBytes().orElse(Long.MAX_VALUE));
    settings.setDefault(
        "ActiveProcessorCount",
        Math.clamp((long) Math.ceil(limits.processors().orElse(processors)), 1, processors));
    settings.setDefault("ExitOnOutOfMemoryError", takesAllOptions);
    return settings;
  }

  /** A JVM removes quotes from its own variables, and the launcher does not. */
  private static List<String> wordsOf(String variable, String value) {
    if (variable.equals(OWN_VARIABLE)) {
      return Arrays.stream(value.split("\\s+")).filter(word -> !word.isEmpty()).toList();
    }
    boolean precedes = VARIABLES.indexOf(variable) < VARIABLES.indexOf(OWN_VARIABLE);
    return WORD.matcher(value)
        .results()
        .map(word -> QUOTED.matcher(word.group()).replaceAll("$1$2"))
        .filter(word -> !(precedes && OVERRIDDEN.matcher(word).matches()))
        .toList();
  }

  /** The runtime refuses sizes that contradict each other, so the defaults follow the user's. */
  private void addMemoryDefaults(CommandLine line, long memory) {
    boolean isEnlarged = bytes("MaxHeapSize") > MEMBER_HEAP_BYTES;
    long usual = line.needsMemberHeap() ? MEMBER_HEAP_BYTES : COMMAND_HEAP_BYTES;
    setDefault("MaxHeapSize", Math.max(Math.min(usual, memory / 2), bytes("MinHeapSize")));
    setDefault("MaxDirectMemorySize", Math.min(DIRECT_BYTES, memory));
    long heap = bytes("MaxHeapSize");
    if (bytes("MaxNewSize") >= heap) { // a JVM starts with such a size
      ignored.add("-Xmn" + options.remove("MaxNewSize") + " with a heap that is not larger");
    }
    if (line.isMember() && isEnlarged) {
      // Each step by which the heap grows costs a full collection. A larger minimum would lengthen
      // each one, because the collector also visits all garbage.
      setDefault("MinHeapSize", Math.min(MEMBER_HEAP_BYTES, memory) / 2);
    }
    if (line.needsMemberHeap()) {
      setDefault("MaxNewSize", Math.min(YOUNG_BYTES, heap / 6));
    } else if (line.isLoadGenerator()) {
      setDefault("MinHeapSize", heap / 4);
    }
  }

  /** The value of a size option, or 0 if it is not set. */
  private long bytes(String name) {
    String value = options.getOrDefault(name, "0");
    var size = SIZE.matcher(value.toLowerCase(Locale.ROOT));
    if (size.matches()) {
      int shift = size.group(2).isEmpty() ? 0 : 10 * (1 + "kmgt".indexOf(size.group(2)));
      long number = Long.parseLong(size.group(1));
      if (number <= Long.MAX_VALUE >> shift) {
        return number << shift;
      }
    }
    throw new IllegalArgumentException(
        "invalid value '%s' for the Java option %s: expected a size such as 512m or 2g"
            .formatted(value, name));
  }

  private void setDefault(String name, Object value) {
    options.putIfAbsent(name, value.toString());
  }

  private void set(String name, Object value) {
    options.put(name, value.toString());
  }

  private void add(String word) {
    String prefix = word.substring(0, Math.min(4, word.length()));
    String rest = word.substring(prefix.length());
    String shortName = SHORT_NAMES.get(prefix);
    if (shortName != null) {
      set(shortName, rest);
    } else if (word.matches("-XX:\\+?HeapDump.*")) {
      ignored.add(word); // the runtime would write a file that all users can read
    } else if (word.matches("-XX:\\w*TLABSize=.*")) {
      ignored.add(word); // the runtime refuses sizes that a JVM accepts
    } else if (word.startsWith("-XX:+") || word.startsWith("-XX:-")) {
      set(rest.substring(1), rest.startsWith("+"));
    } else if (word.startsWith("-XX:")) {
      assign(options, rest);
    } else if (isProperty(word)) {
      assign(properties, word.substring(2));
    } else {
      ignored.add(word);
    }
  }

  private static boolean isProperty(String word) {
    return word.matches("-D[^=].*")
        && !word.startsWith("-Dlogback.configurationFile")
        && !word.startsWith("-Dio.netty.noUnsafe")
        && !word.startsWith("-Dcom.sun.management.");
  }

  private static void assign(Map<String, String> values, String assignment) {
    String[] parts = assignment.split("=", 2);
    values.put(parts[0], parts.length > 1 ? parts[1] : "");
  }
}
