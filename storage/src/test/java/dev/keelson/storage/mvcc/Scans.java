package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Random;

/** Reads a scan as its client would. */
final class Scans {
  private Scans() {}

  /** Batches of any small size, and memory that runs out at any batch. */
  static RangeScan.Limits limits(long pageBytes, Random random) {
    var memory =
        new ReadMemory() {
          @Override
          public void take(long bytes) {}

          @Override
          public boolean couldTake(long bytes) {
            return random.nextInt(3) > 0;
          }
        };
    return new RangeScan.Limits(Long.MAX_VALUE, pageBytes, 1 + random.nextInt(99), 1 << 20, memory);
  }

  static RangeOutcome.Found read(RangeScan scan) {
    var all = scan.rest();
    byte[] bytes = new byte[1 + all.bytes()];
    all.writeTo(bytes, 1);
    var kvs = new ArrayList<KeyValue>();
    for (var cursor = new ByteCursor(bytes, 1, bytes.length); cursor.hasNext(); ) {
      assertThat(cursor.next()).isEqualTo((byte) 0x12);
      byte[] kv = cursor.bytes(cursor.varint()).toArray();
      kvs.add(KeyValueCodec.decode(kv, 0, kv.length));
    }
    assertThat(bytes[0]).isZero();
    assertThat(scan.bytes()).isEqualTo(all.bytes());
    assertThat(scan.size()).isEqualTo(kvs.size());
    return new RangeOutcome.Found(kvs, scan.more(), scan.count());
  }
}
