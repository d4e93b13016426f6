package dev.keelson.machine.testing;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import dev.keelson.raft.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a real process did to the files below a directory, operation by operation, as {@code
 * file-journal.c} wrote it down. Done again on a {@link SimulatedDisk}, as far as wanted, it shows
 * what the process would have left had it been killed, or the machine lost power, at that point.
 */
public final class FileJournal {
  private static final int CREATE = 1;
  private static final int TRUNCATE = 2;

  /** A directory of this name is no directory but a message: {@link Step.Told}. */
  private static final String MESSAGE = "told-";

  private final Path root;
  private final List<Step> steps;

  /** One operation that took effect. Files are called by when they were opened. */
  public sealed interface Step {
    /** A file was opened, and perhaps made or emptied. */
    record Opened(int file, Path path, boolean create, boolean truncate) implements Step {}

    /** Bytes were written at an offset. */
    record Written(int file, int offset, Bytes data) implements Step {}

    /** A file was cut or extended. */
    record Resized(int file, int size) implements Step {}

    /** The content of a file became durable. */
    record Synced(int file) implements Step {}

    /** A name was changed; a file of the new name is replaced. */
    record Renamed(Path from, Path to) implements Step {}

    /** A file got a second name. */
    record Linked(Path existing, Path added) implements Step {}

    /** A name was deleted. */
    record Deleted(Path path) implements Step {}

    /** A directory was made. */
    record DirectoryMade(Path path) implements Step {}

    /** The process says that it has come so far. */
    record Told(long number) implements Step {}
  }

  private FileJournal(Path root, List<Step> steps) {
    this.root = root;
    this.steps = List.copyOf(steps);
  }

  /** Makes the process that is being watched say something, in order with all that it does. */
  public static void tell(Path root, long number) throws IOException {
    Files.createDirectory(root.resolve(MESSAGE + number));
  }

  /** The highest number that was told below the root, by a process without a journal. */
  public static long highestTold(Path root) throws IOException {
    try (var entries = Files.list(root)) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> name.startsWith(MESSAGE))
          .mapToLong(name -> Long.parseLong(name.substring(MESSAGE.length())))
          .max()
          .orElse(0);
    }
  }

  public static FileJournal read(Path journal, Path root) throws IOException {
    var in = ByteBuffer.wrap(Files.readAllBytes(journal)).order(ByteOrder.LITTLE_ENDIAN);
    var steps = new ArrayList<Step>();
    while (in.hasRemaining()) {
      steps.add(step(in));
    }
    return new FileJournal(root, steps);
  }

  private static Step step(ByteBuffer in) {
    char operation = (char) in.get();
    int file = in.getInt();
    int number = Math.toIntExact(in.getLong());
    var first = new byte[in.getInt()];
    var second = new byte[in.getInt()];
    in.get(first).get(second);
    return switch (operation) {
      case 'O' ->
          new Step.Opened(file, path(first), (number & CREATE) != 0, (number & TRUNCATE) != 0);
      case 'W' -> new Step.Written(file, number, Bytes.wrap(first));
      case 'T' -> new Step.Resized(file, number);
      case 'S' -> new Step.Synced(file);
      case 'R' -> new Step.Renamed(path(first), path(second));
      case 'L' -> new Step.Linked(path(first), path(second));
      case 'D' -> new Step.Deleted(path(first));
      case 'M' -> madeDirectory(path(first));
      default -> throw new IllegalArgumentException("operation " + operation);
    };
  }

  private static Step madeDirectory(Path path) {
    String name = path.getFileName().toString();
    return name.startsWith(MESSAGE)
        ? new Step.Told(Long.parseLong(name.substring(MESSAGE.length())))
        : new Step.DirectoryMade(path);
  }

  private static Path path(byte[] text) {
    return Path.of(new String(text, StandardCharsets.UTF_8)).normalize();
  }

  public List<Step> steps() {
    return steps;
  }

  /** The last number that the process told within the first steps; 0 if it told none. */
  public long lastTold(int count) {
    for (var step : steps.subList(0, count).reversed()) {
      if (step instanceof Step.Told(long number)) {
        return number;
      }
    }
    return 0;
  }

  /** A disk on which the first steps were done. */
  public SimulatedDisk replay(int count, long seed) throws IOException {
    var disk = new SimulatedDisk(seed);
    DataDirectoryLock.createDurably(disk, root);
    var open = new HashMap<Integer, Handle>();
    for (var step : steps.subList(0, count)) {
      replay(step, disk, open);
    }
    return disk;
  }

  private sealed interface Handle {
    record File(DiskFile file) implements Handle {}

    record Directory(Path path) implements Handle {}
  }

  private static void replay(Step step, SimulatedDisk disk, Map<Integer, Handle> open)
      throws IOException {
    switch (step) {
      case Step.Opened opened -> open.put(opened.file(), open(opened, disk));
      case Step.Written(int file, int offset, Bytes data) ->
          file(open, file).write(ByteBuffer.wrap(data.toArray()), offset);
      case Step.Resized(int file, int size) -> resize(file(open, file), size);
      case Step.Synced(int file) -> {
        switch (open.get(file)) {
          case Handle.File(var synced) -> synced.syncData();
          case Handle.Directory(var path) -> disk.syncDirectory(path);
          case null -> throw new IllegalStateException("file " + file + " was never opened");
        }
      }
      case Step.Renamed(Path from, Path to) -> disk.rename(from, to);
      case Step.Linked(Path existing, Path added) -> disk.link(existing, added);
      case Step.Deleted(Path path) -> disk.delete(path);
      case Step.DirectoryMade(Path path) -> disk.createDirectories(path);
      case Step.Told _ -> {}
    }
  }

  private static Handle open(Step.Opened opened, SimulatedDisk disk) throws IOException {
    Path path = opened.path();
    if (disk.isDirectory(path)) {
      return new Handle.Directory(path);
    }
    boolean fresh = opened.create() && !disk.exists(path);
    var file = disk.open(path, fresh ? Disk.Mode.CREATE : Disk.Mode.WRITE);
    if (opened.truncate()) {
      file.truncate(0);
    }
    return new Handle.File(file);
  }

  private static DiskFile file(Map<Integer, Handle> open, int file) {
    if (open.get(file) instanceof Handle.File(var found)) {
      return found;
    }
    throw new IllegalStateException("file " + file + " is none that can be written");
  }

  private static void resize(DiskFile file, int size) throws IOException {
    long missing = size - file.size();
    if (missing > 0) {
      file.write(ByteBuffer.allocate(Math.toIntExact(missing)), file.size());
    } else {
      file.truncate(size);
    }
  }

  /** Puts what processes would see below the root into a real directory. */
  public void copy(SimulatedDisk disk, Path target) throws IOException {
    copy(disk, root, target);
  }

  private static void copy(SimulatedDisk disk, Path from, Path to) throws IOException {
    if (disk.isDirectory(from)) {
      Files.createDirectories(to);
      for (String name : disk.list(from)) {
        copy(disk, from.resolve(name), to.resolve(name));
      }
    } else {
      Files.write(to, disk.contents(from));
    }
  }
}
