package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
import dev.keelson.etcd.bolt.OpenFile;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.server.support.age.IdentityException;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A backup file whose SHA-256 is right. A remote or encrypted file is copied for as long as this is
 * open.
 */
record OpenBackup(BackupFile file, OpenFile content, EtcdStore store) implements Closeable {
  /**
   * Opens the backups of one location.
   *
   * @param temporary holds copies of remote files
   * @param reading must end a read with an unchecked exception, or the file counts as unreadable
   */
  record Opener(BackupPlace place, BackupDirectory temporary, ReadListener reading) {

    /** For the backups of a stream, which may be in a folder of the location. */
    Opener of(SavedStream stream) {
      return new Opener(stream.place(), temporary, reading);
    }

    /**
     * Opens the first usable one of these backups, and reports those before it.
     *
     * @throws Scratch.UnusableException if a copy cannot be written
     */
    Optional<OpenBackup> first(List<BackupFile> files, Consumer<Problem> skipped)
        throws IOException {
      for (BackupFile file : files) {
        var local = place.local(file.name()).filter(unused -> !file.encrypted());
        try {
          return Optional.of(
              open(file, local.isPresent() ? OpenFile.of(local.get()) : download(file)));
        } catch (IdentityException e) {
          throw e; // an older backup is no remedy for a missing key
        } catch (IOException e) {
          skipped.accept(Problem.unusable(file.name(), e));
        }
      }
      return Optional.empty();
    }

    private OpenFile download(BackupFile file) throws IOException {
      try (var content = new ListenedInput(place.read(file.name()), reading)) {
        return temporary.receive(
            file.name(),
            file.encrypted() ? place.identities().decrypt(file.name(), content) : content);
      }
    }

    private OpenBackup open(BackupFile file, OpenFile content) throws IOException {
      try {
        SnapshotDigest.check(content, new ListenedInput(content.content(), reading));
        var store = EtcdStore.open(content);
        if (store.revision() != file.revision()) {
          throw new IOException(
              "it holds revision %d, not %d".formatted(store.revision(), file.revision()));
        }
        return new OpenBackup(file, content, store);
      } catch (IOException | RuntimeException e) {
        content.close();
        throw e;
      }
    }
  }

  /** Empty in a backup of an earlier release. */
  PartHead head() throws IOException {
    return EtcdImage.headOf(store);
  }

  @Override
  public void close() throws IOException {
    try (content) {
      store.close();
    }
  }
}
