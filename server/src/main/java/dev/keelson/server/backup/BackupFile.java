package dev.keelson.server.backup;

import dev.keelson.server.backup.BackupPlace.Stored;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The name of a backup, which tells when it was made and what it holds, and sorts by time.
 *
 * @param epochSeconds when it was begun
 * @param revision of the store that it holds
 * @param stream of the changes that go on after it; empty if there is none
 */
record BackupFile(long epochSeconds, long revision, String stream, boolean encrypted) {
  static final String PREFIX = "keelson-";
  static final String DIGEST_PREFIX = "sha256-";

  private static final Comparator<BackupFile> ORDER =
      Comparator.comparingLong(BackupFile::revision)
          .thenComparingLong(BackupFile::epochSeconds)
          .thenComparing(BackupFile::name);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT);
  private static final Pattern NAME =
      Pattern.compile(PREFIX + "(\\d{8}T\\d{6}Z)-(\\d{1,19})(?:-([0-9a-f]{8}))?\\.db(\\.age)?");

  String name() {
    String time = TIME.format(Instant.ofEpochSecond(epochSeconds).atOffset(ZoneOffset.UTC));
    return PREFIX
        + time
        + "-"
        + revision
        + (stream.isEmpty() ? "" : "-" + stream)
        + (encrypted ? ".db.age" : ".db");
  }

  /** The name of the empty file that records the SHA-256 of an encrypted backup (ADR 39). */
  String digestName(String hex) {
    return name().replace(PREFIX, DIGEST_PREFIX).replace(".db.age", "-") + hex;
  }

  /** Whether {@link #digestName} can have returned this name. */
  static boolean isDigestName(String name) {
    return name.matches(DIGEST_PREFIX + "\\d{8}T\\d{6}Z-\\d+-[0-9a-f]{8}-[0-9a-f]{64}");
  }

  /** The full backups of all streams in a location, ordered by revision and then by time. */
  static NavigableMap<BackupFile, Stored> list(BackupPlace place) throws IOException {
    var files = new TreeMap<BackupFile, Stored>(ORDER);
    for (var stored : place.list(PREFIX)) {
      of(stored.name()).ifPresent(file -> files.put(file, stored));
    }
    return files;
  }

  /** Empty for files of others. */
  static Optional<BackupFile> of(String name) {
    var parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      long time = LocalDateTime.parse(parts.group(1), TIME).toEpochSecond(ZoneOffset.UTC);
      String stream = parts.group(3) == null ? "" : parts.group(3);
      return Optional.of(
          new BackupFile(time, Long.parseLong(parts.group(2)), stream, parts.group(4) != null));
    } catch (DateTimeException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** What it holds was written before this second began. */
  long beforeEpochSeconds() {
    return epochSeconds + 1;
  }
}
