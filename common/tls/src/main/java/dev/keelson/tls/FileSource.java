package dev.keelson.tls;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What some files hold; their last good content while they are broken. Their bytes are compared,
 * for a copy may keep the time of another file. Belongs to one thread at a time.
 */
final class FileSource<T> {
  private final List<Path> paths;
  private final Reader<T> reader;
  private List<SourceFile> files;
  private T value;
  private Optional<String> fault = Optional.empty();

  /** Makes a value of files. */
  @FunctionalInterface
  interface Reader<T> {
    /**
     * Makes it.
     *
     * @param files in the order of their paths
     * @param inUse the value that the new one would replace
     */
    T read(List<SourceFile> files, Optional<T> inUse) throws TlsException;
  }

  FileSource(List<Path> paths, Reader<T> reader) throws TlsException {
    this.paths = List.copyOf(paths);
    this.reader = reader;
    this.files = readAll(this.paths);
    this.value = reader.read(files, Optional.empty());
  }

  private static List<SourceFile> readAll(List<Path> paths) throws TlsException {
    var files = new ArrayList<SourceFile>();
    for (Path path : paths) {
      files.add(SourceFile.read(path));
    }
    return files;
  }

  T value() {
    return value;
  }

  /** Why the files cannot be used as they are now. */
  Optional<String> fault() {
    return fault;
  }

  /** Reads the files again; whether there is another value now. */
  boolean refresh() {
    try {
      var found = readAll(paths);
      boolean changed = !isInUse(found);
      if (changed) {
        value = reader.read(found, Optional.of(value));
        files = found;
      }
      fault = Optional.empty();
      return changed;
    } catch (TlsException e) {
      fault = Optional.of(String.valueOf(e.getMessage()));
      return false;
    }
  }

  private boolean isInUse(List<SourceFile> found) {
    for (int i = 0; i < found.size(); i++) {
      if (!found.get(i).hasContentOf(files.get(i))) {
        return false;
      }
    }
    return true;
  }
}
