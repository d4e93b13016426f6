package dev.keelson.nativeimage;

import dev.keelson.cli.Main;
import dev.keelson.machine.limits.ProcessLimits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.graalvm.nativeimage.ProcessProperties;
import org.graalvm.nativeimage.RuntimeOptions;
import org.graalvm.nativeimage.VMRuntime;

/** The entry point of the native program. It does the work of the JVM package's launcher. */
public final class NativeMain {
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "io.netty.tryReflectionSetAccessible", "false",
          "io.netty.leakDetection.level", "disabled",
          "io.netty.noUnsafe", "false",
          "io.netty.jfr.enabled", "false",
          "sun.misc.unsafe.memory.access", "allow",
          "slf4j.internal.verbosity", "WARN");

  private NativeMain() {}

  public static void main(String[] args) {
    Path program = Path.of(ProcessProperties.getExecutableName());
    Path home = program.resolveSibling("..").normalize();
    String name = ProcessProperties.getArgumentVectorProgramName();
    var line = CommandLine.of(name, args);
    if (line.isEtcd() && !CommandLine.fileName(name).equals("etcd")) {
      // Installers look for a process whose command line begins with "etcd".
      ProcessProperties.exec(program, line.words().toArray(String[]::new));
    }
    setProperties(program, home);
    try {
      var limits = ProcessLimits.ofThisProcess();
      // The Dockerfile creates this file.
      if (line.isMember() && Files.exists(home.resolve("image"))) {
        line = ImageDefaults.apply(line, limits, System.getenv());
      }
      int processors = Runtime.getRuntime().availableProcessors();
      apply(RuntimeSettings.of(line, limits, processors, System.getenv()));
      // The program parses no runtime options, so the runtime waits for this call. It checks them.
      VMRuntime.initialize();
    } catch (IllegalArgumentException e) {
      System.err.println("keelson: " + e.getMessage());
      System.exit(1);
    }
    if (line.isMember()) {
      Dumps.start();
    }
    if (line.savesSnapshot()) {
      Libc.lowerPriority(0); // on a member's machine, its clients come first
    }
    Main.main(line.words().toArray(String[]::new));
  }

  private static void setProperties(Path program, Path home) {
    PROPERTIES.forEach(System::setProperty);
    System.setProperty("keelson.home", home.toString());
    System.setProperty("keelson.native.program", program.toString());
    System.setProperty("keelson.native.builder", BuildFacts.BUILDER);
    // The embedded libraries are found by their names, and no directory may supply others.
    System.setProperty("java.library.path", program.toString());
    // Some JDK classes look for optional configuration files there, and fail without the property.
    System.setProperty("java.home", home.toString());
    Locale.setDefault(Locale.US);
  }

  private static void apply(RuntimeSettings settings) {
    settings.properties().forEach(System::setProperty);
    settings.ignored().forEach(NativeMain::warnOfIgnored);
    settings.options().forEach(NativeMain::setOption);
  }

  private static void setOption(String name, String value) {
    var descriptor = RuntimeOptions.getDescriptor(name);
    if (descriptor == null) {
      warnOfIgnored("-XX:" + name);
      return;
    }
    try {
      RuntimeOptions.set(name, descriptor.convertValue(value));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid value '" + value + "' for the Java option " + name, e);
    }
  }

  private static void warnOfIgnored(String option) {
    System.err.println(
        "keelson: the native program does not support the JVM option "
            + option
            + "; ignored. If you need it, use the JVM package or image");
  }
}
