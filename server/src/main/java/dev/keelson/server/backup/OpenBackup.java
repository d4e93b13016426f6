package dev.keelson.server.backup;

import dev.keelson.api.backup.SavedChange;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.etcd.store.ChangeConsumer;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.server.support.age.IdentityException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A backup file whose SHA-256 is right. A remote or encrypted file is copied for as long as this is
 * open.
 */
final class OpenBackup implements Closeable {
  private final BackupFile file;
  private final Path path;
  private final EtcdStore store;
  private final Closeable copy;

  /**
   * Opens the backups of one location.
   *
   * @param temporary holds copies of remote files
   * @param reading must end a read with an unchecked exception, or the file counts as unreadable
   */
  record Opener(BackupPlace place, BackupDirectory temporary, ReadListener reading) {
    /** Opens the first usable one of these backups, and reports those before it. */
    Optional<OpenBackup> first(List<BackupFile> files, Consumer<Problem> skipped)
        throws IOException {
      for (BackupFile file : files) {
        var local = place.local(file.name()).filter(unused -> !file.encrypted());
        Closeable copy = local.isPresent() ? () -> {} : () -> temporary.delete(file.name());
        try {
          return Optional.of(open(file, local.isPresent() ? local.get() : download(file), copy));
        } catch (IdentityException e) {
          throw e; // an older backup is no remedy for a missing key
        } catch (IOException e) {
          copy.close();
          skipped.accept(Problem.unusable(file.name(), e));
        }
      }
      return Optional.empty();
    }

    private Path download(BackupFile file) throws IOException {
      try (var content = new ListenedInput(place.read(file.name()), reading)) {
        return temporary.receive(
            file.name(),
            file.encrypted() ? place.identities().decrypt(file.name(), content) : content);
      }
    }

    private OpenBackup open(BackupFile file, Path path, Closeable copy) throws IOException {
      try (var content = new ListenedInput(Files.newInputStream(path), reading)) {
        SnapshotDigest.check(path, content);
      }
      var store = EtcdStore.open(path);
      try {
        if (store.revision() != file.revision()) {
          throw new IOException(
              "it holds revision %d, not %d".formatted(store.revision(), file.revision()));
        }
        return new OpenBackup(file, path, store, copy);
      } catch (IOException e) {
        store.close();
        throw e;
      }
    }
  }

  private OpenBackup(BackupFile file, Path path, EtcdStore store, Closeable copy) {
    this.file = file;
    this.path = path;
    this.store = store;
    this.copy = copy;
  }

  BackupFile file() {
    return file;
  }

  Path path() {
    return path;
  }

  EtcdStore store() {
    return store;
  }

  /**
   * Reads the history in this backup and continues it from the change files.
   *
   * @return the revision up to which all changes were found; below {@code revision} after a gap
   */
  long changes(SavedStream stream, long revision, ChangeConsumer consumer) throws IOException {
    store.changes(consumer);
    var cursor = new ChangeCursor(file.revision());
    if (file.revision() < revision) {
      stream.forEachPart(
          file.revision(),
          part -> {
            for (SavedChange change : cursor.accept(part).orElse(List.of())) {
              if (change.getMain() <= revision) {
                var keyValue = KeyValue.parseFrom(change.getKeyValue());
                consumer.change(
                    new StoredChange(
                        change.getMain(), change.getSub(), change.getDelete(), keyValue));
              }
            }
            return cursor.complete() < revision;
          });
    }
    return cursor.complete();
  }

  @Override
  public void close() throws IOException {
    try (copy) {
      store.close();
    }
  }
}
