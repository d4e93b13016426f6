package dev.keelson.bench.suite;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A data directory whose writes and syncs can be delayed while its member runs.
 *
 * @param tool the program {@code stall}
 * @param control the file that contains the delay; the disk is healthy without it
 */
record SlowDisk(Path tool, Path control) {
  static final String SLOW = "200ms";
  static final String HUNG = "1h";

  /** The file system is in a mount namespace of the member, and disappears with it. */
  List<String> wrapper(Path data) {
    return List.of(
        "unshare",
        "--map-root-user",
        "--mount",
        tool.toString(),
        "disk",
        control.toString(),
        data.toString());
  }

  /** A hung disk may stop a member at its first write, so that no sync follows. */
  void requireEffect(String delay) throws SuiteException {
    boolean writes = Files.exists(Path.of(control + ".delayed-write"));
    boolean syncs = Files.exists(Path.of(control + ".delayed-sync"));
    if (delay.equals(HUNG) ? !(writes || syncs) : !(writes && syncs)) {
      throw new SuiteException("the disk fault delayed no " + (writes ? "sync" : "write"));
    }
  }
}
