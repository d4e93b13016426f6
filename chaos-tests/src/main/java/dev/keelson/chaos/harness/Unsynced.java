package dev.keelson.chaos.harness;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a member has changed on its disk and not synced, as recorded by {@code unsynced.c}. Undoing
 * it after the member's death has the effect of a power loss.
 *
 * @param root the member's data
 * @param deleted links to files that the member has deleted, on the same file system
 * @param notes the state before each change
 */
public record Unsynced(Path root, Path deleted, Path notes) {
  private static final String NAMES = "names";

  /** The record of one change; {@code unsynced.c} explains the numbers. */
  private record Note(long what, long where, ByteBuffer bytes) {}

  /**
   * For a member that has not started yet.
   *
   * @param root the path that the member will use
   */
  public static Unsynced of(Path root, Path notes) throws IOException {
    return new Unsynced(
        root,
        Files.createDirectory(root.resolveSibling(root.getFileName() + ".deleted")),
        Files.createDirectory(notes));
  }

  /** Compiles the library to preload; empty without a C compiler. */
  public static Optional<Path> library(Path directory) throws IOException {
    return Machine.library(directory);
  }

  /** Environment variables for a member's process. */
  public Map<String, String> variables() {
    return Map.of("UNSYNCED_ROOT", root.toString(), "UNSYNCED_NOTES", notes.toString());
  }

  /** Undoes all unsynced changes of a stopped member; returns their number. */
  public long lose() throws IOException {
    List<Note> names = read(notes.resolve(NAMES));
    for (Note name : names.reversed()) {
      undoName(name);
    }
    long changes = names.size();
    for (Path file : below(root)) {
      if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
        Path writes = notes.resolve(inode(file));
        changes += undoWrites(file, read(writes));
        // Undone once, though the file may have other names.
        Files.deleteIfExists(writes);
      }
    }
    forget();
    return changes;
  }

  /** Deletes the records, for a member that got another disk. */
  void forget() throws IOException {
    for (Path directory : List.of(deleted, notes)) {
      try (Stream<Path> files = Files.list(directory)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** Restores a name, also if the member died before it had made the change. */
  private void undoName(Note name) throws IOException {
    String text = StandardCharsets.UTF_8.decode(name.bytes()).toString();
    Path path = Path.of(text.lines().findFirst().orElseThrow());
    switch ((char) name.what()) {
      case 'A' -> delete(path);
      case 'D' -> Files.createDirectories(path);
      case 'F' -> {
        Files.deleteIfExists(path);
        Files.createLink(path, deleted.resolve(Long.toString(name.where())));
      }
      case 'R' -> {
        if (Files.notExists(path)) {
          Files.move(Path.of(text.lines().skip(1).findFirst().orElseThrow()), path);
        }
      }
      default -> throw new IllegalStateException("a note of kind " + name.what());
    }
  }

  private static long undoWrites(Path file, List<Note> writes) throws IOException {
    if (!writes.isEmpty()) {
      try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        for (Note write : writes.reversed()) {
          // Truncated content was recorded in pieces, and is restored piece by piece.
          channel.write(write.bytes(), write.where());
          channel.truncate(write.what());
        }
      }
    }
    return writes.size();
  }

  private static List<Note> read(Path file) throws IOException {
    var notes = new ArrayList<Note>();
    if (Files.exists(file)) {
      var in = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
      // Records beyond this length were incomplete when the member died; their changes were not
      // made.
      long end = in.remaining() < Long.BYTES ? 0 : in.getLong();
      while (in.position() < end) {
        long what = in.getLong();
        long where = in.getLong();
        int length = Math.toIntExact(in.getLong());
        notes.add(new Note(what, where, in.slice(in.position(), length)));
        in.position(in.position() + length);
      }
    }
    return notes;
  }

  private static String inode(Path file) throws IOException {
    return Files.getAttribute(file, "unix:ino", LinkOption.NOFOLLOW_LINKS).toString();
  }

  private static void delete(Path path) throws IOException {
    for (Path file : below(path)) {
      Files.delete(file);
    }
  }

  /** A directory's content, followed by itself; empty if it does not exist. */
  private static List<Path> below(Path path) throws IOException {
    if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(path)) {
      return files.sorted(Comparator.reverseOrder()).toList();
    }
  }
}
