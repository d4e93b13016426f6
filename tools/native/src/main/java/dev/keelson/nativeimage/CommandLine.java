package dev.keelson.nativeimage;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The arguments for {@link dev.keelson.cli.Main}, and the kind of command that they name.
 *
 * @param words begins with {@code etcd}, {@code etcdctl} or {@code etcdutl} if the program was
 *     started by that name
 */
record CommandLine(List<String> words) {
  private static final Set<String> ETCD_PROGRAMS = Set.of("etcd", "etcdctl", "etcdutl");
  private static final Set<String> SWITCHES = Set.of("--debug", "--hex", "--help", "-h");
  private static final String ETCD_DIRECTORY = "/usr/local/bin/";

  static CommandLine of(String programName, String... arguments) {
    var words = new ArrayList<>(List.of(arguments));
    if (ETCD_PROGRAMS.contains(fileName(programName))) {
      words.addFirst(fileName(programName));
    } else if (!words.isEmpty()) {
      // etcd's image has no entry point, so a container may get the program's path as an argument.
      String name = fileName(words.getFirst());
      if (ETCD_PROGRAMS.contains(name) && words.getFirst().equals(ETCD_DIRECTORY + name)) {
        words.set(0, name);
      }
    }
    return new CommandLine(words);
  }

  static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  boolean startsWith(String command) {
    return !words.isEmpty() && words.getFirst().equals(command);
  }

  boolean isEtcd() {
    return startsWith("etcd");
  }

  boolean isMember() {
    return isEtcd() || startsWith("server") || startsWith("pod");
  }

  boolean isLoadGenerator() {
    return startsWith("bench") || startsWith("conformance");
  }

  /** Whether the command opens or inspects a member's store, and so needs a member's heap. */
  boolean needsMemberHeap() {
    return isMember()
        || List.of("doctor", "recover", "undo").contains(name(0))
        || (isSnapshot() && !savesSnapshot());
  }

  boolean savesSnapshot() {
    return isSnapshot() && name(1).length() > 1 && "save".startsWith(name(1));
  }

  private boolean isSnapshot() {
    return !name(0).isEmpty() && "snapshot".startsWith(name(0));
  }

  /**
   * A word that names a client command, or an empty string. As in etcdctl, flags may come first,
   * and a flag without "=" takes a value unless it is a global switch.
   */
  private String name(int position) {
    int found = 0;
    int next = startsWith("etcdctl") || startsWith("etcdutl") ? 1 : 0;
    while (next < words.size() && !words.get(next).equals("--")) {
      String word = words.get(next++);
      if (word.startsWith("-")) {
        next += takesValue(word) ? 1 : 0;
      } else if (!word.isEmpty() && found++ == position) {
        return word;
      }
    }
    return "";
  }

  private static boolean takesValue(String flag) {
    return (flag.startsWith("--") || flag.length() == 2)
        && !flag.contains("=")
        && !flag.startsWith("--insecure-")
        && !SWITCHES.contains(flag);
  }
}
