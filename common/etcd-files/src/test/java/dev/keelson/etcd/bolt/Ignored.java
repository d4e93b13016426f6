package dev.keelson.etcd.bolt;

/** Takes items for a check that needs none of them. */
final class Ignored implements BoltFile.BucketConsumer {
  @Override
  public void bucket(String name) {}

  @Override
  public void item(String bucket, byte[] key, byte[] value) {}
}
