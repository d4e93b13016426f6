package dev.keelson.server.backup;

import dev.keelson.etcd.bolt.OpenFile;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens a snapshot file, or a private temporary copy of it if the file is encrypted. */
public final class PlainSnapshot {
  private PlainSnapshot() {}

  public static OpenFile open(Path file, Identities identities) throws IOException {
    if (!Identities.isEncrypted(file)) {
      return OpenFile.of(file);
    }
    try (var encrypted = Files.newInputStream(file)) {
      var plain = identities.decrypt(file.toString(), encrypted);
      try {
        return Scratch.copy(file, plain, new PosixDisk(), Scratch.path());
      } catch (IOException e) {
        throw new IOException("failed to decrypt " + file + ": " + e.getMessage(), e);
      }
    }
  }
}
