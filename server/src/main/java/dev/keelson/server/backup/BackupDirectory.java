package dev.keelson.server.backup;

import dev.keelson.etcd.bolt.BoltFile;
import dev.keelson.etcd.bolt.OpenFile;
import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import dev.keelson.machine.disk.StoredFiles;
import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.support.age.Identities;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A directory for backups, which all members may share. */
public final class BackupDirectory implements BackupPlace {
  private static final Logger log = LoggerFactory.getLogger(BackupDirectory.class);
  private static final int BUFFER_BYTES = 1 << 20;
  private static final String NO_SPACE = "not enough disk space: ";

  /** A file system may refuse writes although it reports a few free blocks. */
  private static final long FULL_BYTES = 1 << 20;

  private static final Pace PACE = new Pace(5, 1);

  /** Ends the names of files that are not whole. */
  private static final String PART = ".part";

  /** Nobody writes any more to a part that is as old: another member may be at work. */
  private static final Duration ABANDONED = Duration.ofHours(1);

  private final Disk disk;
  private final Path directory;
  private final Identities identities;
  private Optional<Growing> growing = Optional.empty();

  /**
   * The file that grows.
   *
   * @param key identifies the file, whatever its name
   */
  private record Growing(String name, Appending end, Optional<Object> key) {}

  public BackupDirectory(Disk disk, Path directory) {
    this(disk, directory, Identities.NONE);
  }

  public BackupDirectory(Disk disk, Path directory, Identities identities) {
    this.identities = identities;
    this.disk = disk;
    this.directory = directory;
  }

  @Override
  public Identities identities() {
    return identities;
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public List<Stored> list(String prefix) throws IOException {
    var found = new ArrayList<Stored>();
    String folder = prefix.substring(0, prefix.lastIndexOf('/') + 1);
    for (String entry : disk.list(directory.resolve(folder))) {
      String name = folder + entry;
      if (name.startsWith(prefix)) {
        // Only regular files: opening a FIFO would block.
        attributes(name)
            .filter(BasicFileAttributes::isRegularFile)
            .map(file -> new Stored(name, file.size(), file.lastModifiedTime().toInstant()))
            .ifPresent(found::add);
      }
    }
    return found;
  }

  @Override
  public List<String> folders(String prefix) throws IOException {
    var found = new ArrayList<String>();
    for (String name : disk.list(directory)) {
      if (name.startsWith(prefix) && StoredFiles.isDirectory(directory.resolve(name))) {
        found.add(name);
      }
    }
    return found;
  }

  /** Empty if the file does not exist: another member may have deleted it just now. */
  private Optional<BasicFileAttributes> attributes(String name) throws IOException {
    try {
      return Optional.of(Files.readAttributes(directory.resolve(name), BasicFileAttributes.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** What was begun is deleted if it fails. */
  @Override
  public void save(String name, EtcdImage image, ReadListener reading) throws IOException {
    DataDirectoryLock.createDurably(disk, directory);
    Path part = directory.resolve(name + PART);
    deleteIfThere(part);
    try {
      long sum;
      try (var file = disk.open(part, Disk.Mode.CREATE)) {
        deleteAbandoned(Files.getLastModifiedTime(part).toInstant());
        requireRoom(image.maxFileBytes());
        sum = write(image, file);
      }
      verify(part, sum, image.isEncrypted(), reading);
      disk.rename(part, directory.resolve(name));
      disk.syncDirectory(directory);
    } catch (IOException e) {
      throw withLackOfSpace(e);
    } finally {
      deleteIfThere(part);
    }
  }

  /** Deletes what members left that ended while they wrote. */
  private void deleteAbandoned(Instant now) throws IOException {
    for (var stored : list(BackupFile.PREFIX)) {
      if (stored.name().endsWith(PART) && stored.written().isBefore(now.minus(ABANDONED))) {
        deleteIfThere(directory.resolve(stored.name()));
        log.info("deleted an incomplete backup place={} file={}", this, stored.name());
      }
    }
  }

  private void requireRoom(long bytes) throws IOException {
    long free = disk.usableBytes(directory);
    if (free < bytes) {
      throw new FullException(
          NO_SPACE + "the backup needs %d bytes, but %d are free".formatted(bytes, free));
    }
  }

  private static long write(EtcdImage image, DiskFile file) throws IOException {
    var out = new BufferedOutputStream(new Appending(file), BUFFER_BYTES);
    long sum = image.writeFile(out);
    out.flush();
    file.syncData();
    return sum;
  }

  /**
   * Writes a file from its beginning. Syncs of the member's log on the same disk wait until what is
   * pending here is written: it stays little.
   */
  private static final class Appending extends OutputStream {
    private static final long MOST_PENDING_BYTES = 4 << 20;

    private final DiskFile file;
    private long position;
    private long synced;

    Appending(DiskFile file) {
      this.file = file;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int from, int length) throws IOException {
      file.write(ByteBuffer.wrap(source, from, length), position);
      position += length;
      if (position - synced >= MOST_PENDING_BYTES) {
        sync();
      }
    }

    void sync() throws IOException {
      file.syncData();
      synced = position;
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  private static void verify(Path part, long sum, boolean encrypted, ReadListener reading)
      throws IOException {
    try (var content = new ListenedInput(Files.newInputStream(part), reading)) {
      if (EtcdImage.sumOf(content) != sum) {
        throw new IOException(part + " is corrupt: it differs from what was written");
      }
    }
    if (encrypted) {
      return;
    }
    try (var file = BoltFile.open(part)) {
      List<String> faults = file.check(new Unread(reading));
      if (!faults.isEmpty()) {
        throw new IOException(part + " is corrupt: " + faults.getFirst());
      }
    }
  }

  /** The check itself reads everything. */
  private record Unread(ReadListener reading) implements BoltFile.BucketConsumer {
    @Override
    public void bucket(String name) {}

    @Override
    public void item(String bucket, byte[] key, byte[] value) throws IOException {
      reading.read(value.length);
    }
  }

  @Override
  public boolean filesGrow() {
    return true;
  }

  @Override
  public void append(String name, byte[] part) throws IOException {
    try {
      appendAndSync(name, part);
    } catch (IOException e) {
      throw withLackOfSpace(e);
    }
  }

  private IOException withLackOfSpace(IOException failure) {
    try {
      return failure instanceof AccessDeniedException
              || failure instanceof FullException
              || !(StoredFiles.namesLackOfSpace(failure)
                  || disk.usableBytes(directory) < FULL_BYTES)
          ? failure
          : new FullException(NO_SPACE + failure.getMessage());
    } catch (IOException e) {
      return failure;
    }
  }

  private void appendAndSync(String name, byte[] part) throws IOException {
    if (growing.isEmpty() || !growing.get().name.equals(name)) {
      endGrowing();
      DataDirectoryLock.createDurably(disk, directory);
      var key = Optional.<Object>empty();
      var file = new Appending(disk.open(directory.resolve(name), Disk.Mode.CREATE));
      try {
        key = attributes(name).map(BasicFileAttributes::fileKey);
      } finally {
        growing = Optional.of(new Growing(name, file, key));
      }
      disk.syncDirectory(directory);
    }
    var end = growing.get().end;
    boolean isFirst = end.position == 0;
    try {
      end.write(part, 0, part.length);
      end.sync();
    } catch (IOException e) {
      endGrowing();
      if (isFirst) { // a full disk would collect an empty file at each retry
        delete(name);
      }
      throw e;
    }
    checkGrowingFile();
  }

  @Override
  public void checkGrowingFile() throws IOException {
    if (growing.isEmpty()) {
      return;
    }
    var expected = growing.get();
    var found = attributes(expected.name);
    if (found.isEmpty()
        || found.get().size() != expected.end.position
        || !found.map(BasicFileAttributes::fileKey).equals(expected.key)) {
      endGrowing();
      String what = found.isEmpty() ? "deleted" : "replaced or modified";
      throw new IOException(
          "%s was %s while changes were added to it"
              .formatted(directory.resolve(expected.name), what));
    }
  }

  private void endGrowing() throws IOException {
    var ended = growing;
    growing = Optional.empty();
    if (ended.isPresent()) {
      ended.get().end.close();
    }
  }

  @Override
  public InputStream read(String name) throws IOException {
    return Files.newInputStream(directory.resolve(name));
  }

  @Override
  public Optional<Path> local(String name) {
    return Optional.of(directory.resolve(name));
  }

  /** Copies a file of another location. The copy has no name, and is gone when it is closed. */
  OpenFile receive(String name, InputStream content) throws IOException {
    return Scratch.copy(Path.of(name), content, disk, directory);
  }

  @Override
  public void delete(String name) throws IOException {
    deleteIfThere(directory.resolve(name));
  }

  private void deleteIfThere(Path file) throws IOException {
    if (disk.exists(file)) {
      disk.delete(file);
    }
  }

  @Override
  public void close() throws IOException {
    endGrowing();
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
