package dev.keelson.server.datadir;

import java.io.IOException;
import java.nio.file.Path;

/** A marker file fails its checksum or cannot be parsed. */
public final class CorruptFileException extends IOException {
  private static final long serialVersionUID = 1;

  CorruptFileException(Path file) {
    this(file, "is corrupt");
  }

  CorruptFileException(Path file, String problem) {
    super(file + " " + problem);
  }
}
