package dev.keelson.etcd.bolt;

import java.io.IOException;

/** Takes the sizes of a bucket's items in the order of their keys. */
@FunctionalInterface
public interface SizeConsumer {
  void item(int keyBytes, int valueBytes) throws IOException;
}
