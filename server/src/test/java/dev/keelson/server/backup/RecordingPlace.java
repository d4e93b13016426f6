package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.Disk.Mode;
import dev.keelson.machine.disk.DiskFile;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ForwardingDisk;
import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A directory that reports each part it is given, and that can behave like a bucket. */
final class RecordingPlace implements BackupPlace {
  private final Path path;
  private final BackupDirectory directory;
  private final boolean likeBucket;
  private final Consumer<Appended> listener;

  /** A part, and the offset in its file at which it ends. */
  record Appended(ChangesFile file, long end, PartHead head) {}

  RecordingPlace(Path path, boolean likeBucket, Consumer<Appended> listener) {
    this(path, likeBucket, listener, Identities.NONE);
  }

  RecordingPlace(
      Path path, boolean likeBucket, Consumer<Appended> listener, Identities identities) {
    this.path = path;
    this.directory = new BackupDirectory(unsyncedDisk(), path, identities);
    this.likeBucket = likeBucket;
    this.listener = listener;
  }

  /** Syncs would take most of a test's time. */
  static Disk unsyncedDisk() {
    return new ForwardingDisk(new PosixDisk()) {
      @Override
      public DiskFile open(Path file, Mode mode) throws IOException {
        return new ForwardingFile(super.open(file, mode)) {
          @Override
          public void syncData() {}
        };
      }

      @Override
      public void syncDirectory(Path directory) {}
    };
  }

  @Override
  public Identities identities() {
    return directory.identities();
  }

  @Override
  public Pace pace() {
    return directory.pace();
  }

  @Override
  public List<Stored> list(String prefix) throws IOException {
    return directory.list(prefix);
  }

  @Override
  public List<String> folders(String prefix) throws IOException {
    return directory.folders(prefix);
  }

  @Override
  public void save(String name, EtcdImage image, ReadListener reading) throws IOException {
    directory.save(name, image, reading);
  }

  @Override
  public boolean filesGrow() {
    return !likeBucket;
  }

  @Override
  public void append(String name, byte[] part) throws IOException {
    if (likeBucket) { // an upload replaces an object
      directory.close();
      directory.delete(name);
    }
    directory.append(name, part);
    if (part.length == 0) {
      return;
    }
    int headBytes = ByteBuffer.wrap(part).getInt(2 * Integer.BYTES);
    var head = PartHead.parseFrom(ByteBuffer.wrap(part, Parts.HEADER_BYTES, headBytes));
    long end = Files.size(path.resolve(name));
    listener.accept(new Appended(ChangesFile.of(name).orElseThrow(), end, head));
  }

  @Override
  public InputStream read(String name) throws IOException {
    return directory.read(name);
  }

  @Override
  public Optional<Path> local(String name) {
    return likeBucket ? Optional.empty() : directory.local(name);
  }

  @Override
  public void delete(String name) throws IOException {
    directory.delete(name);
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
