package dev.keelson.server.backup;

import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A folder {@code restore-N} of a location, into which the Helm chart of an earlier release put the
 * backups of each restored cluster. It is only read.
 */
record BackupFolder(BackupPlace parent, String name) implements BackupPlace {
  private static final String PREFIX = "restore-";

  /** The location itself, and then its folders. */
  static List<BackupPlace> andFolders(BackupPlace place) throws IOException {
    var all = new ArrayList<>(List.of(place));
    place.folders(PREFIX).stream()
        .filter(BackupFolder::isName)
        .sorted()
        .forEach(name -> all.add(new BackupFolder(place, name)));
    return all;
  }

  static boolean isName(String name) {
    return name.matches(PREFIX + "[0-9]+");
  }

  private String path(String file) {
    return name + "/" + file;
  }

  @Override
  public Pace pace() {
    return parent.pace();
  }

  @Override
  public List<Stored> list(String prefix) throws IOException {
    return parent.list(path(prefix)).stream()
        .map(
            file ->
                new Stored(file.name().substring(name.length() + 1), file.bytes(), file.written()))
        .toList();
  }

  @Override
  public List<String> folders(String prefix) {
    return List.of();
  }

  @Override
  public boolean filesGrow() {
    return parent.filesGrow();
  }

  @Override
  public InputStream read(String file) throws IOException {
    return parent.read(path(file));
  }

  @Override
  public void readAhead(Stream<String> files) {
    parent.readAhead(files.map(this::path));
  }

  @Override
  public Identities identities() {
    return parent.identities();
  }

  @Override
  public Optional<Path> local(String file) {
    return parent.local(path(file));
  }

  @Override
  public void save(String file, EtcdImage image, ReadListener reading) throws IOException {
    throw readOnly();
  }

  @Override
  public void append(String file, byte[] part) throws IOException {
    throw readOnly();
  }

  @Override
  public void delete(String file) throws IOException {
    throw readOnly();
  }

  private IOException readOnly() {
    return new IOException(this + " is read-only");
  }

  /** The parent belongs to the caller. */
  @Override
  public void close() {}

  @Override
  public String toString() {
    return parent.toString().replaceFirst("/?$", "/") + name;
  }
}
