package dev.keelson.server.state.journal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.StoredNotes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * The notes of up to 64 consecutive revisions, stored as one record. A revision without a note is
 * absent.
 *
 * <p>Each note is the revision's offset in the page (1 byte), the signed difference to the previous
 * time (varint), and the index of its writer (1 byte). The first use of an index is followed by the
 * writer's length and bytes.
 */
final class JournalPage {
  static final int REVISIONS = 64;

  private static final String PREFIX = "j/";
  private static final int MAX_NOTE_BYTES = 17;

  private final long number;
  private final String name;
  private final List<Entry> entries = new ArrayList<>(REVISIONS);
  private final List<ByteString> writers = new ArrayList<>();
  private byte[] encoded = new byte[512];
  private int length;

  record Entry(long revision, long millis, ByteString writer) {}

  JournalPage(long number) {
    this.number = number;
    this.name = nameOf(number);
  }

  static long numberFor(long revision) {
    return revision / REVISIONS;
  }

  /** The name of a page's record. Names sort like numbers. */
  static String nameOf(long number) {
    return PREFIX + HexFormat.of().toHexDigits(number);
  }

  static long numberOf(String name) {
    return HexFormat.fromHexDigitsToLong(name, PREFIX.length(), name.length());
  }

  /** The stored page with this number, or an empty one. */
  static JournalPage read(StoredNotes stored, long number) {
    return stored
        .get(nameOf(number))
        .map(bytes -> decode(number, bytes))
        .orElseGet(() -> new JournalPage(number));
  }

  static JournalPage decode(long number, Bytes stored) {
    var page = new JournalPage(number);
    var input = CodedInputStream.newInstance(stored.toArray());
    try {
      while (!input.isAtEnd()) {
        long revision = number * REVISIONS + input.readRawByte();
        long millis = page.lastMillis() + input.readSInt64();
        int index = input.readRawByte();
        var writer = index == page.writers.size() ? input.readBytes() : page.writers.get(index);
        page.add(revision, millis, writer);
      }
    } catch (IOException e) {
      throw new IllegalStateException("failed to parse page " + number + " of the journal", e);
    }
    return page;
  }

  /** Adds the note of a revision of this page that is newer than all others. */
  void add(long revision, long millis, ByteString writer) {
    if (encoded.length - length < MAX_NOTE_BYTES + writer.size()) {
      encoded = Arrays.copyOf(encoded, 2 * encoded.length + writer.size());
    }
    var output = CodedOutputStream.newInstance(encoded, length, encoded.length - length);
    int index = writers.indexOf(writer);
    try {
      output.write((byte) (revision % REVISIONS));
      output.writeSInt64NoTag(millis - lastMillis());
      if (index >= 0) {
        output.write((byte) index);
      } else {
        index = writers.size();
        output.write((byte) index);
        output.writeBytesNoTag(writer);
        // A command's bytes share the array of its whole log entry.
        writers.add(ByteString.copyFrom(writer.toByteArray()));
      }
    } catch (IOException e) {
      throw new IllegalStateException("failed to encode a note", e);
    }
    length += output.getTotalBytesWritten();
    entries.add(new Entry(revision, millis, writers.get(index)));
  }

  long number() {
    return number;
  }

  String name() {
    return name;
  }

  /** Oldest first. */
  List<Entry> entries() {
    return entries;
  }

  /** The time of the newest note; 0 if the page is empty. */
  long lastMillis() {
    return entries.isEmpty() ? 0 : entries.getLast().millis();
  }

  /** Later notes are appended, so the result does not change. */
  Bytes encoded() {
    return Bytes.wrap(encoded, 0, length);
  }
}
