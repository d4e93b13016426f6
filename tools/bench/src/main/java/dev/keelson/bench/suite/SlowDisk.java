package dev.keelson.bench.suite;

import java.io.IOException;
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

  void slowFor(int millis) throws SuiteException {
    try {
      Files.writeString(control, SLOW);
    } catch (IOException e) {
      throw new SuiteException("cannot slow the disk: " + e);
    }
    Members.pause(millis);
    Workspace.delete(control);
    requireEffect();
  }

  void requireEffect() throws SuiteException {
    if (Files.notExists(Path.of(control + ".delayed"))) {
      throw new SuiteException("the slow disk delayed no write and no sync");
    }
  }
}
