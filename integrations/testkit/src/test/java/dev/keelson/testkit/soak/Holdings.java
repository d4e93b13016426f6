package dev.keelson.testkit.soak;

import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/** Counts the objects that survive a garbage collection. */
final class Holdings {
  private static final Pattern LINE = Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +(\\S+)");

  private Holdings() {}

  /** Counts by class, for class names with one of these prefixes. */
  static Map<String, Long> of(String... prefixes) {
    var counts = new TreeMap<String, Long>();
    LINE.matcher(histogram())
        .results()
        .forEach(
            line -> {
              for (String prefix : prefixes) {
                if (line.group(2).startsWith(prefix)) {
                  counts.put(line.group(2), Long.valueOf(line.group(1)));
                }
              }
            });
    return counts;
  }

  private static String histogram() {
    try {
      var commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
      Object[] arguments = {new String[0]};
      String[] types = {String[].class.getName()};
      return (String)
          ManagementFactory.getPlatformMBeanServer()
              .invoke(commands, "gcClassHistogram", arguments, types);
    } catch (JMException e) {
      throw new IllegalStateException(e);
    }
  }
}
