package dev.keelson.etcd.bolt;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/** A bucket in memory. */
record Items(String name, TreeMap<byte[], byte[]> items) implements BucketContent {
  static Items of(String name) {
    return new Items(name, new TreeMap<>(Arrays::compareUnsigned));
  }

  /** So many items, whose keys are numbers of so many digits. */
  static Items numbered(String name, int keyBytes, int count, IntUnaryOperator valueBytes) {
    Items bucket = of(name);
    var random = new Random(count);
    for (int item = 0; item < count; item++) {
      var value = new byte[valueBytes.applyAsInt(item)];
      random.nextBytes(value);
      String key = ("%0" + keyBytes + "d").formatted(item);
      bucket.items.put(key.getBytes(StandardCharsets.UTF_8), value);
    }
    return bucket;
  }

  @Override
  public void forEach(ItemConsumer consumer) throws IOException {
    for (Map.Entry<byte[], byte[]> item : items.entrySet()) {
      consumer.item(item.getKey(), item.getValue());
    }
  }

  /** The database of these buckets. */
  static byte[] written(List<? extends BucketContent> buckets) throws IOException {
    var out = new ByteArrayOutputStream();
    BoltWriter.measured(List.copyOf(buckets)).write(out);
    return out.toByteArray();
  }
}
