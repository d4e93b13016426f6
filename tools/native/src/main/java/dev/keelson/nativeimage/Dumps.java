package dev.keelson.nativeimage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.graalvm.nativeimage.VMRuntime;
import org.graalvm.nativeimage.c.function.CFunction;
import org.graalvm.nativeimage.c.type.CCharPointer;
import org.graalvm.nativeimage.c.type.CTypeConversion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a heap dump on SIGUSR1, and a CPU profile on SIGUSR2 ("keelson-dumps"). */
final class Dumps {
  private static final int PROFILE_SECONDS = 20;

  /** The directory may share its disk with the data. */
  private static final long RESERVED_BYTES = 512L << 20;

  private Dumps() {}

  static void start() {
    handleSignals();
    Thread.ofPlatform().daemon().name("keelson-dumps").start(Dumps::run);
  }

  private static void run() {
    while (!Thread.currentThread().isInterrupted()) {
      boolean heap = awaitRequest() != 0;
      Logger log = LoggerFactory.getLogger(Dumps.class);
      String kind = heap ? "heap dump" : "CPU profile";
      try {
        log.info("{} started", kind);
        log.info("{} written file={}", kind, write(heap));
      } catch (IOException | RuntimeException e) {
        log.warn("{} failed: {}. KEELSON_DUMP_DIR selects another directory", kind, e.toString());
      }
    }
  }

  private static Path write(boolean heap) throws IOException {
    Path directory = directory();
    long needed =
        2 * (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory())
            + RESERVED_BYTES;
    // Only its owner can read a temporary file.
    Path file = Files.createTempFile(directory, heap ? "heap-" : "cpu-", heap ? ".hprof" : ".txt");
    try {
      if (!heap) {
        writeProfile(file);
      } else if (directory.toFile().getUsableSpace() < needed) {
        throw new IOException(directory + " needs " + (needed >> 20) + " MiB of free disk space");
      } else {
        VMRuntime.dumpHeap(file.toString(), true);
      }
      return file;
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(file);
      throw e;
    }
  }

  private static Path directory() {
    String chosen = System.getenv().getOrDefault("KEELSON_DUMP_DIR", "");
    Path directory = Path.of(chosen).toAbsolutePath();
    return !chosen.isEmpty() || (directory.getParent() != null && Files.isWritable(directory))
        ? directory
        : Path.of(System.getProperty("java.io.tmpdir"));
  }

  private static void writeProfile(Path file) throws IOException {
    try (var path = CTypeConversion.toCString(file.toString())) {
      if (profile(PROFILE_SECONDS, path.get()) != 0) {
        throw new IOException("cannot write " + file);
      }
    }
    var counts = new TreeMap<String, Integer>();
    try (var samples = Files.lines(file, StandardCharsets.ISO_8859_1)) {
      // The symbol of a Java method ends with a hash of its signature.
      samples.forEach(
          sample -> counts.merge(sample.replaceFirst("_[A-Za-z0-9]{22}$", ""), 1, Integer::sum));
    }
    Files.write(
        file,
        counts.entrySet().stream()
            .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
            .map(entry -> entry.getKey() + " " + entry.getValue())
            .toList());
  }

  @CFunction("keelson_handle_dump_signals")
  private static native void handleSignals();

  @CFunction("keelson_await_dump_request")
  private static native int awaitRequest();

  @CFunction("keelson_profile")
  private static native int profile(int seconds, CCharPointer path);
}
