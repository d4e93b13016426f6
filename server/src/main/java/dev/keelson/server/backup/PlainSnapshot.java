package dev.keelson.server.backup;

import dev.keelson.server.support.age.Identities;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A snapshot file, or a private temporary copy of it if the file is encrypted. */
public final class PlainSnapshot implements Closeable {
  private final Path path;
  private final Closeable copy;

  private PlainSnapshot(Path path, Closeable copy) {
    this.path = path;
    this.copy = copy;
  }

  public static PlainSnapshot open(Path file, Identities identities) throws IOException {
    if (!Identities.isEncrypted(file)) {
      return new PlainSnapshot(file, () -> {});
    }
    try (var encrypted = Files.newInputStream(file)) {
      var plain = identities.decrypt(file.toString(), encrypted);
      var scratch = new Scratch();
      try {
        String name = String.valueOf(file.getFileName());
        return new PlainSnapshot(scratch.directory().receive(name, plain), scratch);
      } catch (IOException e) {
        scratch.close();
        throw new IOException("failed to decrypt " + file + ": " + e.getMessage(), e);
      }
    }
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    copy.close();
  }
}
