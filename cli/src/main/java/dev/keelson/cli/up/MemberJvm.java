package dev.keelson.cli.up;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The java command for a member: this process's Java and class path, with the distribution's JVM
 * options for members. The native program starts itself instead.
 */
final class MemberJvm {
  /** The property that names the distribution. */
  static final String HOME_PROPERTY = "keelson.home";

  static final String OPTIONS_VARIABLE = "KEELSON_JAVA_OPTS";
  private static final String FLAGS_FILE = "member.jvm";
  private static final String AOT_CACHE_FILE = "keelson.aot";

  private MemberJvm() {}

  static List<String> command(Map<String, String> environment) {
    String nativeProgram = System.getProperty("keelson.native.program");
    if (nativeProgram != null) {
      return List.of(nativeProgram);
    }
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    String home = System.getProperty(HOME_PROPERTY, "");
    if (!home.isEmpty()) {
      addHome(command, Path.of(home));
    }
    if (selectsAnotherCollector(environment)) {
      command.add("-XX:-UseSerialGC");
    }
    var options = new StringTokenizer(environment.getOrDefault(OPTIONS_VARIABLE, ""));
    while (options.hasMoreTokens()) {
      command.add(options.nextToken());
    }
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), "dev.keelson.cli.Main"));
    return command;
  }

  /** A JVM does not start with two collectors. These members do not run through the launcher. */
  private static boolean selectsAnotherCollector(Map<String, String> environment) {
    String options =
        Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", OPTIONS_VARIABLE)
            .map(name -> environment.getOrDefault(name, ""))
            .collect(Collectors.joining(" "));
    return Stream.of("UseParallelGC", "UseG1GC", "UseZGC", "UseShenandoahGC")
        .anyMatch(name -> options.contains("-XX:+" + name) && !options.contains("-XX:-" + name));
  }

  private static void addHome(List<String> command, Path home) {
    command.add("@" + home.resolve(FLAGS_FILE));
    command.add("-D" + HOME_PROPERTY + "=" + home);
    command.add("-Djava.library.path=" + home.resolve("natives"));
    Path cache = home.resolve(AOT_CACHE_FILE);
    if (Files.exists(cache) && wasMadeBy(Path.of(System.getProperty("java.home")), home)) {
      command.add("-XX:AOTCache=" + cache);
    }
  }

  /**
   * Whether the cache may fit this Java. If a package brings its own runtime, only that has made
   * the cache; with another one each member would begin its log with the JVM's errors about it.
   */
  static boolean wasMadeBy(Path java, Path home) {
    Path runtime = home.resolve("runtime");
    return Files.notExists(runtime) || java.equals(runtime);
  }
}
