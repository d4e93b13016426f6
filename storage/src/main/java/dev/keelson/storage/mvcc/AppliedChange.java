package dev.keelson.storage.mvcc;

/** A change of a committed batch, with the previous value as far as the batch knows it. */
public record AppliedChange(Change change, Previous previous) {

  /** The key at the revision before. */
  public sealed interface Previous {
    /** The batch has read the key. */
    record Known(KeyValue kv) implements Previous {}

    /** The key did not exist. */
    record Absent() implements Previous {}

    /**
     * The batch did not read the key; it must be read at the revision before.
     *
     * @param bytes its expected size on the wire
     */
    record Unread(int bytes) implements Previous {}
  }

  static final Previous ABSENT = new Previous.Absent();
}
