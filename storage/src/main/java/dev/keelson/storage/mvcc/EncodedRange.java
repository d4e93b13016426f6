package dev.keelson.storage.mvcc;

/** The result of a range read for a caller that sends it on: key-values as on the wire. */
public interface EncodedRange {
  /** The number of key-values. */
  int size();

  /** The length of a key-value's encoding. */
  int wireBytes(int index);

  /** Writes a key-value as mvccpb.KeyValue, into an array that has the room. */
  void encode(int index, byte[] target, int at);

  /** See {@link RangeOutcome.Found#more}. */
  boolean more();

  /** See {@link RangeOutcome.Found#count}. */
  long count();

  /** Of key-values that are loaded. It needs no open view. */
  static EncodedRange of(RangeOutcome.Found found) {
    return new EncodedRange() {
      @Override
      public int size() {
        return found.kvs().size();
      }

      @Override
      public int wireBytes(int index) {
        return KeyValueCodec.size(found.kvs().get(index));
      }

      @Override
      public void encode(int index, byte[] target, int at) {
        KeyValueCodec.write(target, at, found.kvs().get(index));
      }

      @Override
      public boolean more() {
        return found.more();
      }

      @Override
      public long count() {
        return found.count();
      }
    };
  }
}
