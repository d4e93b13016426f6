package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.ArrayList;

/**
 * The result of a range read that is sent to a client, and may be larger than the heap. Its size is
 * known in advance, and its key-values are read in batches. Used by one thread at a time while the
 * view is open; holds no resources of its own.
 */
public interface RangeScan {
  /** The sum of {@link EncodedRange#bytes} over all batches. */
  long bytes();

  /** The number of key-values in all batches. */
  long size();

  /** See {@link RangeOutcome.Found#more}. */
  boolean more();

  /** The first key after a result in key order that has {@link #more}. */
  Bytes nextKey();

  /** See {@link RangeOutcome.Found#count}. Each call may read the store. */
  long count();

  boolean hasNext();

  /** The next key-values: at least one, and at most one beyond {@link Limits#batchBytes}. */
  EncodedRange next();

  /** All remaining batches as one, for a result that is known to be small. */
  default EncodedRange rest() {
    var batches = new ArrayList<EncodedRange>();
    while (hasNext()) {
      batches.add(next());
    }
    return new EncodedRange() {
      @Override
      public int bytes() {
        return batches.stream().mapToInt(EncodedRange::bytes).sum();
      }

      @Override
      public void writeTo(byte[] target, int at) {
        int next = at;
        for (var batch : batches) {
          batch.writeTo(target, next);
          next += batch.bytes();
        }
      }
    };
  }

  /**
   * Limits of one scan.
   *
   * @param maxBytes of {@link #bytes}
   * @param pageBytes a result in key order with a limit is shortened to this size, or to one key
   * @param sortBytes the memory for one pass of a sort
   * @param memory is charged with what the scan holds, and briefly with the size of each batch
   */
  record Limits(long maxBytes, long pageBytes, int batchBytes, long sortBytes, ReadMemory memory) {}

  /** The result exceeds one of the {@link Limits}. */
  final class TooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public TooLargeException() {
      super("the range exceeds the limits of a scan", null, false, false);
    }
  }
}
