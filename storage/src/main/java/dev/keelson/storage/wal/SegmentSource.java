package dev.keelson.storage.wal;

import dev.keelson.machine.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;

/** Provides the files of new segments, created on demand or in advance, and deletes old ones. */
interface SegmentSource extends AutoCloseable {
  /** The suffix of files that are not part of the log yet; those of an earlier run are deleted. */
  String TEMPORARY_SUFFIX = ".tmp";

  /** An empty file, or one of zeros, under its temporary name. */
  record Blank(Path path, DiskFile file) {}

  /** The file for the next segment. */
  Blank take() throws IOException;

  /** The present segment is half full: the next one will be needed soon. */
  void expectDemand();

  /** As {@link #expectDemand}, if the next segment needs no zeros. */
  default void expectDeletions() {}

  /** Deletes a segment. Its disk space may become free a little later. */
  void delete(Path segment) throws IOException;

  /** Stops preparing files. */
  @Override
  void close() throws IOException;
}
