package dev.keelson.etcd.wal;

import java.io.IOException;
import java.nio.file.Path;

/** A log that cannot be read to its end, so that writes would be missing. */
public final class LogException extends IOException {
  private static final long serialVersionUID = 1L;

  LogException(Path file, String reason) {
    super(file + ": " + reason);
  }
}
