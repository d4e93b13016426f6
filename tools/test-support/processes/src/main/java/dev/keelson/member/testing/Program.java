package dev.keelson.member.testing;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server program that takes etcd's flags. */
public sealed interface Program {
  /**
   * The command line that runs a member in the foreground.
   *
   * @param flags as etcd names them
   */
  List<String> command(List<String> flags);

  /**
   * Whether it calls the C library for syncs and times, so that a preloaded library can alter them.
   */
  boolean callsLibrary();

  /**
   * Keelson, whose members end with the JVM that has started them.
   *
   * @param java the command line up to the arguments of {@code keelson}
   */
  record Keelson(List<String> java) implements Program {
    private static final String MAIN = "dev.keelson.cli.Main";

    public Keelson {
      java = List.copyOf(java);
    }

    /** The native program, if the variable {@code NATIVE_PROGRAM} selects one for the tests. */
    public static Optional<Path> nativeProgram() {
      return Optional.ofNullable(System.getenv("NATIVE_PROGRAM"))
          .filter(path -> !path.isEmpty())
          .map(Path::of);
    }

    /** The native program, the distribution in {@code keelson.home}, or this JVM's class path. */
    public static Keelson plain() throws IOException {
      String home = System.getProperty("keelson.home");
      return home == null || nativeProgram().isPresent()
          ? ofThisClassPath()
          : installed(Path.of(home));
    }

    /**
     * A distribution, which starts in half the time.
     *
     * @param home its directory
     * @param jvm further arguments of the members' JVMs
     */
    public static Keelson installed(Path home, String... jvm) throws IOException {
      var java = smallJvm();
      java.add("-Dkeelson.home=" + home);
      java.add("-Djava.library.path=" + home.resolve("natives"));
      Path cache = home.resolve("keelson.aot");
      if (Files.exists(cache)) {
        java.add("-XX:AOTCache=" + cache);
        // Relocating the cache and compiling all trained methods do not pay off in a short test.
        java.addAll(
            List.of(
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:ArchiveRelocationMode=0",
                "-XX:-AOTReplayTraining"));
      }
      String jars =
          Files.readAllLines(home.resolve("class-path")).stream()
              .map(jar -> home.resolve("lib").resolve(jar).toString())
              .collect(Collectors.joining(File.pathSeparator));
      java.addAll(List.of(jvm));
      java.addAll(List.of("-cp", jars, MAIN));
      return new Keelson(java);
    }

    /**
     * Members with the class path of this JVM, or of the native program if one is selected.
     *
     * @param jvm further arguments of the members' JVMs; the last one of its kind counts. The
     *     native program gets only the memory sizes and properties
     */
    public static Keelson ofThisClassPath(String... jvm) {
      if (nativeProgram().isEmpty()) {
        return onJvm(jvm);
      }
      String options =
          Stream.concat(Stream.of("-Xmx384m"), Stream.of(jvm))
              .filter(option -> option.matches("(-Xm[xn]|-D|-XX:MaxDirectMemorySize=).*"))
              .collect(Collectors.joining(" "));
      return new Keelson(
          List.of("env", "KEELSON_JAVA_OPTS=" + options, nativeProgram().get().toString()));
    }

    /** Members with the class path of this JVM, even if a native program is selected. */
    public static Keelson onJvm(String... jvm) {
      var java = smallJvm();
      // The distribution has native libraries beside the jars: members need the same paths.
      for (String property : List.of("keelson.home", "java.library.path")) {
        Optional.ofNullable(System.getProperty(property))
            .ifPresent(value -> java.add("-D" + property + "=" + value));
      }
      // Without a cache, verifying classes is much of a start; the tests' own JVMs verify them.
      java.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
      java.addAll(List.of(jvm));
      java.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN));
      return new Keelson(java);
    }

    private static List<String> smallJvm() {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      // A small heap, the serial collector and quick compilation: members and clients share few
      // cores, and no member lives long.
      return new ArrayList<>(
          List.of(
              java,
              "-Xmx384m",
              "-XX:+UseSerialGC",
              "-XX:TieredStopAtLevel=1",
              // The defaults would cause full collections during startup.
              "-XX:ReservedCodeCacheSize=240m",
              "-XX:MetaspaceSize=96m",
              "--enable-native-access=ALL-UNNAMED",
              // Netty as in the distribution's member.jvm, which has the reasons.
              "--sun-misc-unsafe-memory-access=allow",
              "-Dio.netty.noUnsafe=false",
              "-XX:MaxDirectMemorySize=1g",
              "-Dio.netty.jfr.enabled=false"));
    }

    @Override
    public List<String> command(List<String> flags) {
      var command = new ArrayList<>(java);
      command.addAll(List.of("server", "--stop-with-stdin"));
      command.addAll(flags);
      return command;
    }

    @Override
    public boolean callsLibrary() {
      return true;
    }
  }

  /** The etcd package of this machine's distribution, 3.4. */
  record Etcd(Path binary) implements Program {
    public static Etcd debian() {
      return new Etcd(External.ETCD);
    }

    @Override
    public List<String> command(List<String> flags) {
      var command = new ArrayList<>(List.of(binary.toString()));
      flags.stream().map(Etcd::asIn34).forEach(command::add);
      command.addAll(List.of("--logger=zap", "--log-level=warn"));
      return command;
    }

    /** The flag's name in etcd 3.4, where some differ. */
    private static String asIn34(String flag) {
      return flag.replaceFirst(
          "^--watch-progress-notify-interval=", "--experimental-watch-progress-notify-interval=");
    }

    /** Go programs call the kernel directly. */
    @Override
    public boolean callsLibrary() {
      return false;
    }
  }
}
