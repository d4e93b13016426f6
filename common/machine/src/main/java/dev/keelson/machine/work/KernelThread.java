package dev.keelson.machine.work;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** A thread of this process, by its ID in Linux's /proc. */
record KernelThread(String id) {
  /** Empty on other systems. */
  static Optional<KernelThread> current() {
    try {
      var link = Files.readSymbolicLink(Path.of("/proc/thread-self"));
      return Optional.of(new KernelThread(String.valueOf(link.getFileName())));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns a check of whether the thread has run since the previous check, or waits only for a
   * processor. Java's thread state cannot tell, because it also calls a blocked read runnable.
   */
  BooleanSupplier activity() {
    var switches = new AtomicReference<>(List.<String>of());
    return () -> {
      try {
        var status = Files.readAllLines(Path.of("/proc/self/task", id, "status"), ISO_8859_1);
        var counts = status.stream().filter(line -> line.contains("ctxt_switches:")).toList();
        return !switches.getAndSet(counts).equals(counts) || status.contains("State:\tR (running)");
      } catch (IOException e) {
        return false;
      }
    };
  }
}
