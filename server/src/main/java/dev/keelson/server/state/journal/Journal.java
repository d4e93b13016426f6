package dev.keelson.server.state.journal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.journal.JournalHead;
import dev.keelson.api.journal.WriterRecord;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.StoredNotes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;

/**
 * Reads the journal of one view. Times never decrease with the revision. Used by one thread, while
 * the view is open.
 */
public final class Journal {
  static final String HEAD = "journal";

  /** The revision of an empty store, which nobody wrote. */
  private static final long FIRST_REVISION = 1;

  private final StoredNotes stored;
  private final long revision;
  private final JournalHead head;
  private JournalPage cached = new JournalPage(-1);

  /**
   * Where a time falls among the revisions. All revisions between the two have no note.
   *
   * @param atOrBefore the newest revision known to be written at or before the time; 1 if none is
   * @param after the oldest revision known to be written after the time; the view's revision plus 1
   *     if none is
   */
  public record Position(long atOrBefore, long after) {
    /** Whether {@link #atOrBefore} certainly was the store's revision at that time. */
    public boolean isExact() {
      return after == atOrBefore + 1;
    }
  }

  private Journal(StoredNotes stored, long revision) {
    this.stored = stored;
    this.revision = revision;
    this.head = headOf(stored);
  }

  public static Journal of(ReadView view) {
    return new Journal(view.content().notes(), view.revision());
  }

  static JournalHead headOf(StoredNotes stored) {
    var record = stored.get(HEAD);
    try {
      return record.isEmpty()
          ? JournalHead.getDefaultInstance()
          : JournalHead.parseFrom(record.get().toArray());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse the head of the journal", e);
    }
  }

  /**
   * The note of a revision. Consecutive revisions, in either order, cost one read per 64.
   *
   * @return empty if it is unknown: written by an earlier release, restored, or trimmed
   */
  public Optional<Note> note(long wanted) {
    if (wanted <= FIRST_REVISION || wanted > revision) {
      return Optional.empty();
    }
    long number = JournalPage.numberFor(wanted);
    if (cached.number() != number) {
      cached = JournalPage.read(stored, number);
    }
    for (var entry : cached.entries()) {
      if (entry.revision() == wanted) {
        return Optional.of(noteOf(entry));
      }
    }
    return Optional.empty();
  }

  /** The oldest note, if there is any. */
  public Optional<Note> oldest() {
    return pageFrom(head.getFirstPage()).map(page -> noteOf(page.entries().getFirst()));
  }

  /** Finds the revisions around a time, by binary search. */
  public Position position(Instant time) {
    long atOrBefore = FIRST_REVISION;
    long after = revision + 1;
    long low = head.getFirstPage();
    long high = head.getLastPage();
    while (low <= high) {
      long middle = (low + high) >>> 1;
      var page = pageFrom(middle);
      if (page.isEmpty()) {
        break;
      }
      for (var entry : page.get().entries()) {
        if (timeOf(entry).isAfter(time)) {
          after = Math.min(after, entry.revision());
          high = middle - 1;
          break;
        }
        atOrBefore = entry.revision();
        low = page.get().number() + 1;
      }
    }
    return new Position(atOrBefore, after);
  }

  /** The first stored page with this or a higher number. */
  private Optional<JournalPage> pageFrom(long number) {
    var found = new ArrayList<JournalPage>(1);
    stored.forEach(
        JournalPage.nameOf(number),
        JournalPage.nameOf(head.getLastPage() + 1),
        (name, bytes) -> {
          found.add(JournalPage.decode(JournalPage.numberOf(name), bytes));
          return false;
        });
    return found.stream().findFirst();
  }

  private Note noteOf(JournalPage.Entry entry) {
    return new Note(entry.revision(), timeOf(entry), writerOf(entry.writer()));
  }

  private Instant timeOf(JournalPage.Entry entry) {
    long millis = entry.millis();
    for (var correction : head.getCorrectionsList()) {
      if (entry.revision() < correction.getRevision()) {
        millis = Math.min(millis, correction.getMillis());
      }
    }
    return Instant.ofEpochMilli(millis);
  }

  private static Note.Writer writerOf(ByteString encoded) {
    try {
      var writer = WriterRecord.parseFrom(encoded);
      return writer.getExpiredLease() != 0
          ? new Note.ByExpiry(writer.getExpiredLease())
          : new Note.ByClient(new Client(writer.getName(), writer.getAddress()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse a writer in the journal", e);
    }
  }
}
