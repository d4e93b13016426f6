package dev.keelson.machine.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A temporary file that only its owner could ever open, and that a killed process does not leave.
 */
public final class UnlinkedFile {
  private UnlinkedFile() {}

  /** Creates the file in an existing directory. It has no name when this returns. */
  public static FileChannel create(Path directory, String prefix) throws IOException {
    Path path = Files.createTempFile(directory, prefix, null);
    try {
      return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    } finally {
      Files.delete(path);
    }
  }
}
