package dev.keelson.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The progress of a cut-over, in a file next to the snapshot. With it, a later run can finish the
 * cut-over although the old cluster no longer responds.
 *
 * @param revision the old cluster's last revision; 0 until the stage is {@code COPIED}
 */
record CutOverRecord(Stage stage, long targetId, long revision, OldMembers members) {
  private static final String FORMAT = "keelson-cut-over 1";

  /** In their order. */
  enum Stage {
    BEGUN,
    /** The new cluster has everything, and the old cluster can be stopped. */
    COPIED,
    /** This command has run the stop command, or has seen the old cluster stopped. */
    STOPPING,
    DONE
  }

  boolean awaitsPromotion() {
    return stage == Stage.COPIED || stage == Stage.STOPPING;
  }

  static Path fileOf(Path snapshot) {
    return Path.of(snapshot + ".cut-over");
  }

  CutOverRecord at(Stage next, long last) {
    return new CutOverRecord(next, targetId, last, members);
  }

  /** Empty if there is no record for this new cluster. */
  static Optional<CutOverRecord> read(Path file, long targetId) throws MigrationException {
    return read(file).filter(record -> record.targetId == targetId);
  }

  static Optional<CutOverRecord> read(Path file) throws MigrationException {
    try {
      return Optional.of(parse(Files.readAllLines(file)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new MigrationException(
          "failed to read %s (%s): delete the file, and run the command again".formatted(file, e));
    }
  }

  private static CutOverRecord parse(List<String> lines) {
    if (!lines.get(0).equals(FORMAT)) {
      throw new IllegalArgumentException("unknown format");
    }
    String[] head = lines.get(1).split(" ", -1);
    var found =
        lines.stream()
            .skip(2)
            .map(line -> line.split("\t", -1))
            .map(urls -> new OldMembers.Found(urls[0], urls[1]))
            .toList();
    return new CutOverRecord(
        Stage.valueOf(head[0]),
        Long.parseUnsignedLong(head[1], 16),
        Long.parseLong(head[2]),
        new OldMembers(Long.parseUnsignedLong(head[3], 16), Integer.parseInt(head[4]), found));
  }

  void write(Path file) throws IOException {
    var text = new StringBuilder(FORMAT);
    text.append(
        String.format(
            Locale.ROOT,
            "\n%s %x %d %x %d\n",
            stage,
            targetId,
            revision,
            members.clusterId(),
            members.voters()));
    members.found().forEach(one -> text.append(one.clientUrl() + "\t" + one.peerUrl() + "\n"));
    Path temporary = Path.of(file + ".new");
    Files.writeString(temporary, text, UTF_8, CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
    Files.move(temporary, file, ATOMIC_MOVE);
  }

  /** Must succeed before the old cluster accepts writes again, which outdates the record. */
  static void delete(Path file) throws MigrationException {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new MigrationException("failed to delete " + file + ": " + e);
    }
  }
}
