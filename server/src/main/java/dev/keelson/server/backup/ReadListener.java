package dev.keelson.server.backup;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Follows a long read of the store, to slow it down or to end it. */
@FunctionalInterface
public interface ReadListener {
  /**
   * More has been read. May wait before it returns.
   *
   * @throws IOException if the rest is not wanted
   */
  void read(long bytes) throws IOException;

  /** Throws {@link UncheckedIOException}, so that its failure is not taken for one of the file. */
  default ReadListener unchecked() {
    return bytes -> {
      try {
        read(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }
}
