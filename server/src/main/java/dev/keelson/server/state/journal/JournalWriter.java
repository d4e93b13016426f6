package dev.keelson.server.state.journal;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.journal.JournalHead;
import dev.keelson.api.journal.WriterRecord;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds notes to the journal of one store, in the batch that commits their revisions. It reads no
 * clock. Confined to the apply thread.
 */
public final class JournalWriter {
  public static final long MAX_BYTES = 256L << 20;

  private static final Logger log = LoggerFactory.getLogger(JournalWriter.class);

  /** The journal may use 2% of the storage quota, in addition to the quota. */
  private static final int QUOTA_DIVISOR = 50;

  private static final int MAX_TRIMMED_PAGES_PER_BATCH = 1_024;

  /** Trimming goes this far below the limit, so that few batches pay for an iterator. */
  private static final long MAX_TRIM_MARGIN_BYTES = 16 << 10;

  /** What the engine stores for a page in addition to its notes. */
  private static final int PAGE_OVERHEAD_BYTES = 32;

  private final MvccStore store;
  private final long maxBytes;
  private final JournalHead.Builder head;
  private final Timeline timeline;
  private JournalPage page;

  /** The pages before this one are complete in the engine, so their size is final. */
  private long committedPage;

  private boolean pageChanged;
  private boolean headChanged;
  private int trimmedPages;

  /** Above the limit after a failed read, because each attempt on a bad disk delays writes. */
  private long trimAboveBytes;

  /** Continues the journal of a store that has no open batch. */
  public JournalWriter(MvccStore store, long maxBytes) {
    this.store = store;
    this.maxBytes = maxBytes;
    this.trimAboveBytes = maxBytes;
    this.head = Journal.headOf(store.notes()).toBuilder();
    this.committedPage = head.getLastPage();
    this.page = JournalPage.read(store.notes(), committedPage);
    this.timeline = new Timeline(head, page.lastMillis(), () -> headChanged = true);
  }

  /** The size limit of the journal under a storage quota, which is negative if there is none. */
  public static long maxBytesFor(long quotaBytes) {
    return quotaBytes <= 0 ? MAX_BYTES : Math.min(MAX_BYTES, quotaBytes / QUOTA_DIVISOR);
  }

  /** Whether this is the writer of that store, which a snapshot may have replaced. */
  @SuppressWarnings("ReferenceEquality")
  public boolean writesTo(MvccStore other) {
    return store == other;
  }

  /**
   * Notes the revision that a command has just created, if it has created one.
   *
   * @param before the store's pending revision before the command
   */
  public void applied(Command command, long before) {
    long revision = store.pendingRevision();
    if (revision == before || command.getTimeMillis() == 0) {
      return;
    }
    long number = JournalPage.numberFor(revision);
    if (number != page.number()) {
      writePage();
      if (!page.entries().isEmpty()) {
        head.setBytes(head.getBytes() + sizeOf(page.encoded()));
      }
      page = new JournalPage(number);
      head.setLastPage(number);
      headChanged = true;
    }
    long millis = timeline.next(revision, command.getTimeMillis(), !command.getTimeUnconfirmed());
    page.add(revision, millis, writerOf(command));
    pageChanged = true;
  }

  /** Adds the new notes to the open batch, and trims the oldest. Called before each commit. */
  public void seal() {
    writePage();
    if (head.getBytes() > trimAboveBytes) {
      try {
        trim();
        trimAboveBytes = maxBytes;
      } catch (EngineException e) { // no write needs these pages, and the scrub reports the file
        log.warn("failed to trim the journal of revisions, retrying later: {}", e.getMessage());
        trimAboveBytes = head.getBytes() + Math.max(maxBytes / 16, MAX_TRIM_MARGIN_BYTES);
      }
    }
    if (headChanged) {
      store.putNote(Journal.HEAD, Bytes.wrap(head.build().toByteArray()));
      headChanged = false;
    }
    committedPage = page.number();
  }

  private void writePage() {
    if (pageChanged) {
      store.putNote(page.name(), page.encoded());
      pageChanged = false;
    }
  }

  private void trim() {
    trimmedPages = 0;
    long target = maxBytes - Math.min(maxBytes / 16, MAX_TRIM_MARGIN_BYTES);
    store
        .notes()
        .forEach(
            JournalPage.nameOf(head.getFirstPage()),
            JournalPage.nameOf(committedPage),
            (name, bytes) -> {
              store.deleteNote(name);
              head.setFirstPage(JournalPage.numberOf(name) + 1);
              head.setBytes(head.getBytes() - sizeOf(bytes));
              headChanged = true;
              return head.getBytes() > target && ++trimmedPages < MAX_TRIMMED_PAGES_PER_BATCH;
            });
    timeline.trimmedBefore(head.getFirstPage() * JournalPage.REVISIONS);
  }

  private static long sizeOf(Bytes page) {
    return PAGE_OVERHEAD_BYTES + (long) page.length();
  }

  private static ByteString writerOf(Command command) {
    var revocation = command.getLeaseRevocation();
    return revocation.hasExpiry()
        ? WriterRecord.newBuilder().setExpiredLease(revocation.getLeaseId()).build().toByteString()
        : command.getWriter();
  }
}
