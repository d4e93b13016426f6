package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The files of a {@link MemoryEngine}: batches one after another, oldest file first, and a manifest
 * with the size and checksum of each file. Files never change; the manifest is replaced as a whole,
 * so a crash leaves the state of one manifest. Not thread-safe.
 */
final class MemoryFiles {
  private static final String MANIFEST = "MANIFEST";
  private static final String LOCK = "LOCK";
  private static final String NEW = ".new";
  private static final String DATA = ".data";
  private static final String FORMAT = "keelson-memory-store 1";
  private static final int PIECE_BYTES = 1 << 20;
  private static final int FIRST_PIECE_BYTES = 4 << 10;

  private final Disk disk;
  private final Path directory;
  private List<DataFile> files;
  private long nextNumber;

  /**
   * A file of batches, each preceded by its length.
   *
   * @param checksum CRC-32C of the whole file
   */
  record DataFile(String name, long bytes, int checksum) {
    @Override
    public String toString() {
      return name + " " + bytes + " " + Integer.toHexString(checksum);
    }
  }

  private MemoryFiles(Disk disk, Path directory, List<DataFile> files, long nextNumber) {
    this.disk = disk;
    this.directory = directory;
    this.files = files;
    this.nextNumber = nextNumber;
  }

  static boolean isData(String fileName) {
    return !fileName.equals(LOCK) && !fileName.endsWith(NEW);
  }

  static Path lock(Path directory) {
    return directory.resolve(LOCK);
  }

  /**
   * Opens the files, or creates a store if the directory holds none. Deletes what a crash left half
   * done.
   */
  static MemoryFiles openOrCreate(Disk disk, Path directory) throws IOException {
    boolean created = !disk.exists(directory.resolve(MANIFEST));
    if (created) {
      for (String name : disk.list(directory)) {
        if (isData(name)) {
          throw EngineException.damaged(
              "%s is missing, but %s exists".formatted(directory.resolve(MANIFEST), name));
        }
      }
    }
    // The manifest may not be synced yet, if the run before was killed. It must be before anything
    // builds on it: a power failure could bring back its predecessor, whose files are deleted.
    disk.syncDirectory(directory);
    var opened = created ? new MemoryFiles(disk, directory, List.of(), 1) : open(disk, directory);
    opened.deleteAllBut(opened.files);
    if (created) {
      opened.writeManifest(List.of());
    }
    return opened;
  }

  /** Opens the files without changing anything. */
  static MemoryFiles open(Disk disk, Path directory) throws IOException {
    Path manifest = directory.resolve(MANIFEST);
    byte[] content = new byte[0];
    try (DiskFile file = disk.open(manifest, Disk.Mode.READ)) {
      content = read(file, 0, Math.toIntExact(file.size()));
    }
    List<String> lines = new String(content, StandardCharsets.US_ASCII).lines().toList();
    if (lines.size() < 3 || !encode(lines.subList(0, lines.size() - 1)).equals(text(content))) {
      throw EngineException.damaged(manifest + " is corrupt");
    }
    if (!lines.getFirst().equals(FORMAT)) {
      throw new EngineException(manifest + " has an unsupported format: " + lines.getFirst());
    }
    var files = new ArrayList<DataFile>();
    for (String line : lines.subList(2, lines.size() - 1)) {
      List<String> words = List.of(line.split(" ", -1));
      files.add(
          new DataFile(
              words.get(0),
              Long.parseLong(words.get(1)),
              Integer.parseUnsignedInt(words.get(2), 16)));
    }
    return new MemoryFiles(disk, directory, List.copyOf(files), Long.parseLong(lines.get(1)));
  }

  private static String text(byte[] content) {
    return new String(content, StandardCharsets.US_ASCII);
  }

  private static String encode(List<String> lines) {
    String all = String.join("\n", lines) + "\n";
    var crc = new CRC32C();
    crc.update(all.getBytes(StandardCharsets.US_ASCII));
    return all + Long.toHexString(crc.getValue()) + "\n";
  }

  long bytes() {
    return files.stream().mapToLong(DataFile::bytes).sum();
  }

  int count() {
    return files.size();
  }

  /** Visits every batch, oldest first, after verifying the files' checksums. */
  void forEach(Consumer<EngineBatch> visitor) throws IOException {
    for (DataFile file : files) {
      for (byte[] batch : batches(file)) {
        visitor.accept(EngineBatch.parse(batch));
      }
    }
  }

  /** Reads the file once: a second read could return other bytes than those that were verified. */
  private List<byte[]> batches(DataFile file) throws IOException {
    var batches = new ArrayList<byte[]>();
    var crc = new CRC32C();
    try (DiskFile opened = open(file)) {
      requireSize(file, opened);
      long at = 0;
      while (at < file.bytes()) {
        byte[] head = read(opened, at, (int) Math.min(Integer.BYTES, file.bytes() - at));
        at += head.length;
        int length = head.length == Integer.BYTES ? ByteBuffer.wrap(head).getInt() : -1;
        if (length < 0 || length > file.bytes() - at) {
          throw damaged(file);
        }
        byte[] batch = read(opened, at, length);
        at += length;
        crc.update(head);
        crc.update(batch);
        batches.add(batch);
      }
    }
    requireChecksum(file, crc);
    return batches;
  }

  private DiskFile open(DataFile file) throws IOException {
    Path path = directory.resolve(file.name());
    if (!disk.exists(path)) {
      throw EngineException.damaged("the store's file " + path + " is missing");
    }
    return disk.open(path, Disk.Mode.READ);
  }

  private void requireSize(DataFile file, DiskFile opened) throws IOException {
    if (opened.size() != file.bytes()) {
      throw EngineException.damaged(
          "the store's file %s has %d bytes instead of %d"
              .formatted(directory.resolve(file.name()), opened.size(), file.bytes()));
    }
  }

  private void requireChecksum(DataFile file, CRC32C crc) {
    if ((int) crc.getValue() != file.checksum()) {
      throw damaged(file);
    }
  }

  private EngineException damaged(DataFile file) {
    return EngineException.damaged(
        "the store's file " + directory.resolve(file.name()) + " is corrupt: checksum mismatch");
  }

  /**
   * Makes batches durable. They go into a file of their own, or into one together with earlier
   * files that are not much larger, so that there are few files and nothing is rewritten often.
   * Sometimes the whole store is written anew.
   *
   * @param everything writes the whole store, these batches included
   */
  void append(List<byte[]> batches, Consumer<Consumer<byte[]>> everything) throws IOException {
    long bytes = batches.stream().mapToLong(batch -> batch.length + Integer.BYTES).sum();
    int kept = files.size();
    while (kept > 0 && files.get(kept - 1).bytes() <= 2 * bytes) {
      kept--;
      bytes += files.get(kept).bytes();
    }
    var next = new ArrayList<>(files.subList(0, kept));
    String name = String.format(Locale.ROOT, "%06d%s", nextNumber++, DATA);
    try (var output = new Output(disk.open(directory.resolve(name), Disk.Mode.CREATE))) {
      if (kept == 0) {
        everything.accept(output::batch);
      } else {
        copy(files.subList(kept, files.size()), output);
        batches.forEach(output::batch);
      }
      next.add(output.finish(name));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    // The file's name must be durable before the manifest names it.
    disk.syncDirectory(directory);
    writeManifest(next);
    deleteAllBut(next);
  }

  private void copy(List<DataFile> sources, Output output) throws IOException {
    for (DataFile source : sources) {
      var crc = new CRC32C();
      try (DiskFile opened = open(source)) {
        requireSize(source, opened);
        for (long at = 0; at < source.bytes(); at += PIECE_BYTES) {
          byte[] piece = read(opened, at, (int) Math.min(PIECE_BYTES, source.bytes() - at));
          crc.update(piece);
          output.raw(piece);
        }
      }
      requireChecksum(source, crc); // before a manifest names the new file
    }
  }

  private void writeManifest(List<DataFile> next) throws IOException {
    var lines = new ArrayList<>(List.of(FORMAT, Long.toString(nextNumber)));
    next.forEach(file -> lines.add(file.toString()));
    Path fresh = directory.resolve(MANIFEST + NEW);
    try (DiskFile file = disk.open(fresh, Disk.Mode.CREATE)) {
      file.write(ByteBuffer.wrap(encode(lines).getBytes(StandardCharsets.US_ASCII)), 0);
      file.syncData();
    }
    disk.rename(fresh, directory.resolve(MANIFEST));
    disk.syncDirectory(directory);
    files = List.copyOf(next);
  }

  private void deleteAllBut(List<DataFile> kept) throws IOException {
    List<String> names = kept.stream().map(DataFile::name).toList();
    for (String name : disk.list(directory)) {
      if (name.endsWith(NEW) || (name.endsWith(DATA) && !names.contains(name))) {
        disk.delete(directory.resolve(name));
      }
    }
  }

  /** Links the files into a new directory, which after a crash is complete or does not exist. */
  void linkInto(Path target) throws IOException {
    if (disk.exists(target)) {
      throw new EngineException(
          "failed to create a checkpoint in " + target + ": the directory already exists");
    }
    Path fresh = target.resolveSibling(target.getFileName() + ".tmp");
    disk.deleteTree(fresh);
    disk.createDirectories(fresh);
    for (DataFile file : files) {
      disk.link(directory.resolve(file.name()), fresh.resolve(file.name()));
    }
    disk.link(directory.resolve(MANIFEST), fresh.resolve(MANIFEST));
    disk.syncDirectory(fresh);
    disk.rename(fresh, target);
    Path parent = target.toAbsolutePath().getParent();
    if (parent != null) {
      disk.syncDirectory(parent);
    }
  }

  private static byte[] read(DiskFile file, long at, int count) throws IOException {
    var bytes = new byte[count];
    int read = file.read(ByteBuffer.wrap(bytes), at);
    if (read != count) {
      throw new IOException(
          "unexpected end of a store file while reading " + count + " bytes at offset " + at);
    }
    return bytes;
  }

  /** A new file, written in large pieces. The buffer starts small, as most files are. */
  private static final class Output implements AutoCloseable {
    private final DiskFile file;
    private final CRC32C crc = new CRC32C();
    private byte[] piece = new byte[FIRST_PIECE_BYTES];
    private int gathered;
    private long written;

    Output(DiskFile file) {
      this.file = file;
    }

    void batch(byte[] batch) {
      try {
        raw(ByteBuffer.allocate(Integer.BYTES).putInt(batch.length).array());
        raw(batch);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void raw(byte[] bytes) throws IOException {
      int from = 0;
      while (from < bytes.length) {
        int count = Math.min(PIECE_BYTES - gathered, bytes.length - from);
        reserve(gathered + count);
        System.arraycopy(bytes, from, piece, gathered, count);
        gathered += count;
        from += count;
        if (gathered == PIECE_BYTES) {
          drain();
        }
      }
    }

    private void reserve(int size) {
      if (size > piece.length) {
        piece = Arrays.copyOf(piece, Math.min(PIECE_BYTES, Math.max(size, 2 * piece.length)));
      }
    }

    private void drain() throws IOException {
      crc.update(piece, 0, gathered);
      file.write(ByteBuffer.wrap(piece, 0, gathered), written);
      written += gathered;
      gathered = 0;
    }

    DataFile finish(String name) throws IOException {
      drain();
      file.syncData();
      return new DataFile(name, written, (int) crc.getValue());
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
