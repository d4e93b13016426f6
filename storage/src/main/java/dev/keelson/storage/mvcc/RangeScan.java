package dev.keelson.storage.mvcc;

/**
 * The result of a range read that may be larger than the heap. Its size is known in advance, and
 * its key-values are read in batches while the view is open. Used by one thread at a time; holds no
 * resources of its own.
 */
public interface RangeScan {
  /** The encoded size of all key-values as a repeated protobuf field with a one-byte tag. */
  long bytes();

  /** See {@link RangeOutcome.Found#more}. */
  boolean more();

  /** See {@link RangeOutcome.Found#count}. */
  long count();

  boolean hasNext();

  /**
   * The next key-values: at least one, and at most one beyond about this many bytes of heap. Only
   * the key-values of the result have a meaning, and they must be encoded while the view is open.
   */
  EncodedRange next(long bytes);

  /**
   * Limits of one scan.
   *
   * @param maxBytes of {@link #bytes}; a page in key order is shortened to fit
   * @param sortBytes the memory for one pass of a sort
   * @param memory is charged with what the scan holds
   */
  record Limits(long maxBytes, long sortBytes, ReadMemory memory) {}

  /** The result exceeds one of the {@link Limits}. */
  final class TooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public TooLargeException() {
      super("the range exceeds the limits of a scan", null, false, false);
    }
  }
}
