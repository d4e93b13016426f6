package dev.keelson.server.cluster;

import java.io.IOException;
import java.nio.file.Path;

/** A small file that is replaced as a whole is not whole: the disk has damaged it. */
public final class DamagedFileException extends IOException {
  private static final long serialVersionUID = 1;

  public DamagedFileException(Path file) {
    super(file + " is corrupt");
  }
}
