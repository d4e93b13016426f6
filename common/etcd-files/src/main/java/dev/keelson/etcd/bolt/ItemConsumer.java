package dev.keelson.etcd.bolt;

import java.io.IOException;

/** Takes the items of a bucket, keys ascending. */
@FunctionalInterface
public interface ItemConsumer {
  void item(byte[] key, byte[] value) throws IOException;
}
