package dev.keelson.etcd.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A snapshot that begins as one, but is damaged further on. */
public final class DamagedSnapshotException extends IOException {
  private static final long serialVersionUID = 1L;

  /** One a line. */
  private final String faults;

  DamagedSnapshotException(Path file, List<String> faults) {
    super(file + ": corrupt: " + String.join(", ", faults));
    this.faults = String.join("\n", faults);
  }

  /** Each with its place. */
  public List<String> faults() {
    return faults.lines().toList();
  }
}
