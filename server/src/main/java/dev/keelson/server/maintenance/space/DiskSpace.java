package dev.keelson.server.maintenance.space;

import java.io.IOException;
import java.util.List;

/** The file systems under a member's directories, that of its data first. */
public interface DiskSpace {
  /**
   * One of them.
   *
   * @param totalBytes its size; 0 if it does not tell it, as some on a network or in memory
   * @param usableBytes what this process may still write
   */
  record Volume(long totalBytes, long usableBytes) {}

  /** As they are now; at least one. */
  List<Volume> volumes() throws IOException;
}
