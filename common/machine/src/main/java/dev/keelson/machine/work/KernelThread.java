package dev.keelson.machine.work;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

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

  /** Whether it runs, or waits only for a processor. Java also calls a blocked read runnable. */
  boolean isRunnable() {
    try {
      var file = Path.of("/proc/self/task", id, "stat");
      String stat = Files.readString(file, StandardCharsets.ISO_8859_1);
      return stat.startsWith(") R", stat.lastIndexOf(')')); // the state follows the name
    } catch (IOException e) {
      return false;
    }
  }
}
