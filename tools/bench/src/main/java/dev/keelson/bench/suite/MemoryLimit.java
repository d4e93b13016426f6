package dev.keelson.bench.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Limits the memory of processes as a container does, with a cgroup for each. Not thread-safe. */
final class MemoryLimit {
  private final int mib;
  private final List<Path> groups = new ArrayList<>();

  /** 0 is no limit. */
  MemoryLimit(int mib) {
    this.mib = mib;
  }

  /** A command that enters a new cgroup and then executes this one. */
  List<String> applyTo(List<String> command) throws SuiteException {
    if (mib == 0) {
      return command;
    }
    try {
      // Version 1 nests the group in ours. In version 2, a group with processes has no such
      // children.
      var own =
          Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
              .filter(line -> line.contains(":memory:"))
              .map(line -> "/memory" + line.split(":", 3)[2])
              .findFirst();
      String name = "keelson-suite-%d-%d".formatted(ProcessHandle.current().pid(), groups.size());
      Path group = Files.createDirectory(Path.of("/sys/fs/cgroup" + own.orElse(""), name));
      groups.add(group);
      Files.writeString(
          group.resolve(own.isPresent() ? "memory.limit_in_bytes" : "memory.max"),
          Long.toString((long) mib << 20));
      var enter =
          Stream.of("sh", "-c", "echo $$ >\"$0/cgroup.procs\" && exec \"$@\"", group.toString());
      return Stream.concat(enter, command.stream()).toList();
    } catch (IOException e) {
      throw new SuiteException("cannot create a cgroup for --memory, which requires root: " + e);
    }
  }

  /** Removes the cgroups, whose processes must have exited. */
  void release() {
    groups.removeIf(group -> group.toFile().delete());
  }
}
