package dev.keelson.cli.migrate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/** The file in which earlier releases recorded a cut-over that raised no alarm. */
public final class CutOverNote {
  private final Path file;

  public CutOverNote(Path snapshot) {
    this.file = Path.of(snapshot + ".done");
  }

  /** Empty if no cut-over was recorded. */
  public OptionalLong revision() {
    try {
      return OptionalLong.of(Long.parseLong(Files.readString(file).strip()));
    } catch (IOException | NumberFormatException e) {
      return OptionalLong.empty();
    }
  }
}
