package dev.keelson.server.backup;

import dev.keelson.server.backup.BackupPlace.Stored;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The name of a file with changes of one stream: all that was written since a backup, in as many
 * files as leaders, interruptions and further backups have made of it. Files may overlap.
 *
 * @param stream eight hexadecimal digits
 * @param after the revision that its changes follow
 * @param number orders files that follow the same revision
 * @param writer the data directory of the member that wrote it
 */
record ChangesFile(String stream, long after, int number, long writer) {
  static final String PREFIX = "changes-";

  /** The writer in the name of a file that only takes a number. It is first among equal numbers. */
  static final long PLACEHOLDER = Long.MIN_VALUE;

  /** In this order the files of a stream tell its history. */
  static final Comparator<ChangesFile> ORDER =
      Comparator.comparingLong(ChangesFile::after)
          .thenComparingInt(ChangesFile::number)
          .thenComparingLong(ChangesFile::writer);

  private static final Pattern NAME =
      Pattern.compile(PREFIX + "([0-9a-f]{8})-(\\d{1,19})-(\\d{1,9})-([0-9a-f]{1,16})");

  String name() {
    return PREFIX + stream + "-" + after + "-" + number + "-" + Long.toHexString(writer);
  }

  /** The files of all streams in a location, in {@link #ORDER}. */
  static List<ChangesFile> list(BackupPlace place) throws IOException {
    return List.copyOf(list(place, "").keySet());
  }

  /** The files of one stream that follow one revision. */
  static List<ChangesFile> list(BackupPlace place, String stream, long after) throws IOException {
    return List.copyOf(list(place, stream + "-" + after + "-").keySet());
  }

  /** The files whose names continue so after the prefix, such as those of one stream. */
  static NavigableMap<ChangesFile, Stored> list(BackupPlace place, String start)
      throws IOException {
    var files = new TreeMap<ChangesFile, Stored>(ORDER.thenComparing(ChangesFile::stream));
    for (var stored : place.list(PREFIX + start)) {
      of(stored.name()).ifPresent(file -> files.put(file, stored));
    }
    return files;
  }

  /** Empty for other files. */
  static Optional<ChangesFile> of(String name) {
    var parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new ChangesFile(
              parts.group(1),
              Long.parseLong(parts.group(2)),
              Integer.parseInt(parts.group(3)),
              Long.parseUnsignedLong(parts.group(4), 16)));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }
}
