package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
import dev.keelson.api.backup.TimeRange;
import dev.keelson.server.backup.PartReader.Part;
import dev.keelson.server.backup.PartReader.Stop;
import dev.keelson.server.backup.SavedStream.Moment;
import dev.keelson.server.backup.SavedStream.PartConsumer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** One pass over a change file, which continues past corrupt parts and notes the first damage. */
final class ChangesScan {
  private final BackupPlace place;
  private final ChangesFile file;
  private final ReadListener reading;
  private Moment end;
  private long endIndex;
  private long intactRevision;
  private Optional<Boolean> continuesRevision = Optional.empty();
  private boolean finished;
  private Optional<Problem> problem = Optional.empty();
  private boolean truncated;
  private TimeRange repeatedTimes = TimeRange.getDefaultInstance();

  ChangesScan(BackupPlace place, ChangesFile file, ReadListener reading) {
    this.reading = reading;
    this.place = place;
    this.file = file;
    this.end = new Moment(file.after(), 0);
  }

  /**
   * Passes the whole parts to the consumer.
   *
   * @return false if the consumer wanted no more
   * @throws IOException only from the consumer; a file that cannot be read is a {@link #problem}
   */
  boolean read(PartConsumer consumer) throws IOException {
    return read(consumer, true);
  }

  /** Finds the end of the file and its damage, which needs no key. */
  void check(PartConsumer heads) throws IOException {
    var unused = read(heads, false);
  }

  private boolean read(PartConsumer consumer, boolean decrypt) throws IOException {
    try (var parts =
        decrypt ? PartReader.open(place, file) : PartReader.openWithoutKeys(place, file)) {
      finished = read(parts, consumer);
    } catch (ConsumerException e) {
      throw e.getCause();
    } catch (IOException e) {
      problem = Optional.of(Problem.unusable(file.name(), e));
      finished = true;
      consumer.lost();
      // The rest is unknown, so assume that it holds parts.
      consumer.unreachable(PartHead.newBuilder().setRevision(end.revision()).build());
    }
    return finished;
  }

  private boolean read(PartReader parts, PartConsumer consumer) throws IOException {
    long searchFrom = -1;
    while (true) {
      var part = parts.next();
      if (part.isPresent()) {
        searchFrom = -1;
        if (!give(part.get(), consumer)) {
          return false;
        }
        continue;
      }
      if (searchFrom < 0) {
        if (parts.stop() == Stop.END || (parts.stop() == Stop.TRUNCATED && hasGrown(parts))) {
          return true;
        }
        searchFrom = parts.partStart();
        note(parts.stop() == Stop.TRUNCATED, searchFrom);
        consumer.lost();
      }
      if (parts.stop() != Stop.CORRUPT_PART) {
        search(searchFrom, consumer);
        return true;
      }
    }
  }

  private boolean give(Part part, PartConsumer consumer) {
    see(part.head());
    intactRevision = problem.isEmpty() ? part.head().getRevision() : intactRevision;
    if (continuesRevision.isEmpty()) {
      var first = part.content().getChangesList().stream().findFirst();
      continuesRevision =
          Optional.of(first.map(change -> change.getSub() > 0).orElse(part.head().hasLastChange()));
    }
    try {
      reading.read(part.content().getSerializedSize());
      return consumer.part(part);
    } catch (IOException e) {
      throw new ConsumerException(e);
    }
  }

  /** A running leader may be in the middle of a part. */
  private boolean hasGrown(PartReader parts) throws IOException {
    return place.list(file.name()).stream()
        .anyMatch(stored -> stored.name().equals(file.name()) && stored.bytes() > parts.position());
  }

  private void search(long offset, PartConsumer consumer) throws IOException {
    for (PartHead head : PartReader.headsAfter(place, file, offset)) {
      if (truncated) { // it was a corrupt length
        problem = Optional.empty();
        note(false, offset);
      }
      see(head);
      consumer.unreachable(head);
    }
  }

  private void note(boolean isTruncated, long offset) {
    if (problem.isEmpty()) {
      truncated = isTruncated;
      String description =
          "is %s at byte %d, after revision %d"
              .formatted(isTruncated ? "truncated" : "corrupt", offset, end.revision());
      problem = Optional.of(new Problem(file.name(), description, false));
    }
  }

  private void see(PartHead head) {
    repeatedTimes = head.hasRepeatedTimes() ? head.getRepeatedTimes() : repeatedTimes;
    if (head.getRevision() >= end.revision()) {
      end = Moment.of(head);
      endIndex = head.getPoint().getIndex();
    }
  }

  /** The last part of which the head is whole. */
  Moment end() {
    return end;
  }

  /** The log index of {@link #end}; 0 if it is not known. */
  long endIndex() {
    return endIndex;
  }

  /** The revision of the last part before any damage; 0 if there is none. */
  long intactRevision() {
    return intactRevision;
  }

  /** Whether it begins inside a transaction. Without a key, that may be so if it has changes. */
  boolean mayContinueRevision() {
    return continuesRevision.orElse(false);
  }

  TimeRange repeatedTimes() {
    return repeatedTimes;
  }

  boolean isFinished() {
    return finished;
  }

  boolean isDamaged() {
    return problem.isPresent();
  }

  /**
   * The first damage.
   *
   * @param resumed whether another file continues this one, which makes a truncation harmless
   */
  Optional<Problem> problem(boolean resumed) {
    return truncated && resumed
        ? problem.map(
            found ->
                new Problem(found.file(), found.description() + "; a later file continues", true))
        : problem;
  }

  /** Keeps a failure of the consumer apart from a failure to read the file. */
  private static final class ConsumerException extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    ConsumerException(IOException cause) {
      super(cause);
    }
  }
}
