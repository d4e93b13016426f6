package dev.keelson.storage.mvcc;

import java.util.List;

/** Key-values as the repeated field {@code kvs} of a RangeResponse. */
public interface EncodedRange {
  /** The length of the encoding. */
  int bytes();

  /** Writes the encoding into an array that is large enough. */
  void writeTo(byte[] target, int at);

  /** Of key-values that are loaded. It needs no open view. */
  static EncodedRange of(List<KeyValue> kvs) {
    long sum = 0;
    for (var kv : kvs) {
      sum += KeyValueCodec.fieldSize(KeyValueCodec.size(kv));
    }
    int bytes = Math.toIntExact(sum);
    return new EncodedRange() {
      @Override
      public int bytes() {
        return bytes;
      }

      @Override
      public void writeTo(byte[] target, int at) {
        int next = at;
        for (var kv : kvs) {
          next = KeyValueCodec.writeField(target, next, kv);
        }
      }
    };
  }
}
