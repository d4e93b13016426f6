package dev.keelson.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.etcd.bolt.BoltException;
import dev.keelson.etcd.bolt.BoltFile;
import dev.keelson.etcd.bolt.OpenFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * What etcd's tools tell of a snapshot.
 *
 * @param hash over the items of all buckets, whatever pages they are in
 * @param revision of the last change, which is not always the store's; 0 if there is none
 * @param totalKeys that exist after all changes
 * @param totalBytes of the database, without the digest
 * @param version of etcd whose format it is; empty before 3.6
 */
public record SnapshotStatus(
    int hash, long revision, int totalKeys, long totalBytes, String version) {

  /**
   * Reads all of it. A {@link BoltException} tells that it is no snapshot, a {@link
   * DamagedSnapshotException} what is wrong with one.
   */
  public static SnapshotStatus read(Path path) throws IOException {
    try (var file = OpenFile.of(path)) {
      return read(file);
    }
  }

  /** The same for a file that the caller closes. */
  public static SnapshotStatus read(OpenFile opened) throws IOException {
    try (BoltFile file = BoltFile.open(opened)) {
      return read(opened.name(), file);
    }
  }

  private static SnapshotStatus read(Path path, BoltFile file) throws IOException {
    var content = new Content(path);
    try {
      List<String> faults = file.check(content);
      if (!faults.isEmpty()) {
        throw new DamagedSnapshotException(path, faults);
      }
    } catch (BoltException e) {
      throw new DamagedSnapshotException(path, List.of(e.place() + ": " + e.reason()));
    }
    return new SnapshotStatus(
        (int) content.hash.getValue(),
        content.revision,
        content.keys.count(),
        file.bytes(),
        content.version);
  }

  /** Sums the items up. */
  private static final class Content implements BoltFile.BucketConsumer {
    private final Path path;
    private final CRC32C hash = new CRC32C();
    private final LiveKeys keys = new LiveKeys();
    private long revision;
    private String version = "";

    Content(Path path) {
      this.path = path;
    }

    @Override
    public void bucket(String name) {
      hash.update(name.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void item(String bucket, byte[] key, byte[] value) throws IOException {
      hash.update(key);
      hash.update(value);
      if (bucket.equals(EtcdBuckets.KEY)) {
        change(key, value);
      } else if (bucket.equals(EtcdBuckets.META)
          && new String(key, StandardCharsets.UTF_8).equals(EtcdBuckets.STORAGE_VERSION)) {
        version = new String(value, StandardCharsets.UTF_8);
      }
    }

    private void change(byte[] encoded, byte[] value) throws BoltException {
      ChangeKey change =
          ChangeKey.decode(encoded)
              .orElseThrow(() -> new BoltException(path, "bucket \"key\"", "invalid revision"));
      revision = change.main();
      try {
        ByteString key = KeyValue.parseFrom(value).getKey();
        if (change.delete()) {
          keys.delete(key);
        } else {
          keys.put(key);
        }
      } catch (InvalidProtocolBufferException e) {
        throw new BoltException(path, "revision " + revision, String.valueOf(e.getMessage()));
      }
    }
  }
}
