package dev.keelson.system.processes;

import dev.keelson.testing.MissingPrivilege;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** A memory cgroup, version 1 or 2, as close to that of this process as possible. */
final class Cgroup implements AutoCloseable {
  private static final Path MOUNT = Path.of("/sys/fs/cgroup");

  private final Path directory;

  private Cgroup(Path directory) {
    this.directory = directory;
  }

  /** Skips the test if the machine does not let it create a cgroup with a memory limit. */
  static Cgroup withLimit(long bytes) {
    try {
      var cgroup =
          new Cgroup(
              Files.createDirectory(
                  parent(MOUNT, Files.readAllLines(Path.of("/proc/self/cgroup")))
                      .resolve("keelson-" + UUID.randomUUID())));
      try {
        cgroup.limit(bytes);
      } catch (IOException e) {
        cgroup.close();
        throw e;
      }
      return cgroup;
    } catch (IOException e) {
      MissingPrivilege.skipUnless(false, "cannot create a cgroup with a memory limit: " + e);
      throw new AssertionError(e);
    }
  }

  /** Where a process with these lines in {@code /proc/self/cgroup} can create a memory cgroup. */
  static Path parent(Path mount, List<String> memberships) throws IOException {
    Path unified = null;
    for (String line : memberships) {
      String[] fields = line.split(":", 3);
      if (fields[1].equals("memory")) {
        return inMount(mount.resolve("memory"), fields[2]);
      }
      if (fields[1].isEmpty()) {
        unified = inMount(mount, fields[2]);
      }
    }
    if (unified == null) {
      throw new IOException("this process is in no memory cgroup");
    }
    // In version 2, a cgroup with processes cannot pass the memory controller to its children.
    for (Path group = unified; group.startsWith(mount); group = group.resolveSibling("")) {
      if (Files.readString(group.resolve("cgroup.subtree_control")).contains("memory")) {
        return group;
      }
    }
    throw new IOException("no cgroup above this process enables the memory controller");
  }

  /** A container may have only its own cgroup mounted. */
  private static Path inMount(Path mount, String name) {
    Path nested = mount.resolve(name.substring(1));
    return Files.isDirectory(nested) ? nested : mount;
  }

  private void limit(long bytes) throws IOException {
    boolean version1 = Files.exists(directory.resolve("memory.limit_in_bytes"));
    Files.writeString(
        directory.resolve(version1 ? "memory.limit_in_bytes" : "memory.max"), Long.toString(bytes));
    // Swap would hide a process that exceeds the limit.
    Path swap = directory.resolve(version1 ? "memory.swappiness" : "memory.swap.max");
    if (Files.exists(swap)) {
      Files.writeString(swap, "0");
    }
  }

  /** The command line that runs a program in this cgroup from its first instruction. */
  List<String> command(String... program) {
    String procs = directory.resolve("cgroup.procs").toString();
    return Stream.concat(
            Stream.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", procs), Stream.of(program))
        .toList();
  }

  /** Its processes must have exited. */
  @Override
  public void close() throws IOException {
    Files.delete(directory);
  }
}
