package dev.keelson.etcd.wal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A file of the log.
 *
 * @param sequence counts the files from 0
 * @param firstIndex of the first entry that can be in it
 */
record Segment(Path file, long sequence, long firstIndex) {
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.wal");

  /** Those of a directory in their order, from the last one on that may hold this entry. */
  static List<Segment> from(Path directory, long index) throws IOException {
    List<Segment> all;
    try (Stream<Path> files = Files.list(directory)) {
      all =
          files
              .flatMap(file -> of(file).stream())
              .sorted(Comparator.comparingLong(Segment::sequence))
              .toList();
    }
    var needed = new ArrayList<Segment>();
    for (Segment segment : all) {
      if (segment.firstIndex <= index) {
        needed.clear();
      }
      needed.add(segment);
    }
    check(directory, needed);
    return needed;
  }

  private static Optional<Segment> of(Path file) {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    return name.matches()
        ? Optional.of(
            new Segment(
                file,
                Long.parseUnsignedLong(name.group(1), 16),
                Long.parseUnsignedLong(name.group(2), 16)))
        : Optional.empty();
  }

  private static void check(Path directory, List<Segment> segments) throws IOException {
    if (segments.isEmpty()) {
      throw new LogException(directory, "no *.wal files found");
    }
    for (int at = 1; at < segments.size(); at++) {
      if (segments.get(at).sequence != segments.get(at - 1).sequence + 1) {
        throw new LogException(
            directory, "the file before " + segments.get(at).file.getFileName() + " is missing");
      }
    }
  }
}
