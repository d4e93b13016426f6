package dev.keelson.server.backup;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import dev.keelson.api.backup.PartHead;
import dev.keelson.etcd.bolt.BoltWriter;
import dev.keelson.etcd.bolt.BucketContent;
import dev.keelson.etcd.bolt.ItemConsumer;
import dev.keelson.etcd.bolt.SizeConsumer;
import dev.keelson.etcd.store.ChangeKey;
import dev.keelson.etcd.store.EtcdBuckets;
import dev.keelson.etcd.store.EtcdLease;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.etcd.store.StoreState;
import dev.keelson.server.state.apply.AlarmRegister;
import dev.keelson.server.state.apply.AuthRegister;
import dev.keelson.server.state.auth.AuthCodec;
import dev.keelson.server.state.quota.QuotaRecords;
import dev.keelson.server.support.age.Recipients;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.util.ArrayList;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The store as etcd's database: all history that is kept, leases, users, roles and alarms, without
 * what belongs to one cluster alone. Reads the store once to measure it and once to write it.
 */
public final class EtcdImage {
  private final long bytes;
  private final Recipients.Content writing;
  private final Recipients recipients;
  private String fileDigest = "";

  private EtcdImage(long bytes, Recipients.Content writing, Recipients recipients) {
    this.recipients = recipients;
    this.bytes = bytes;
    this.writing = writing;
  }

  /** An image of the same size, for code that wraps {@link #write}. */
  EtcdImage writtenBy(Recipients.Content wrapper) {
    return new EtcdImage(bytes, wrapper, recipients);
  }

  /** The same image, whose {@link #writeFile} encrypts unless there are no recipients. */
  EtcdImage encryptedTo(Recipients others) {
    return new EtcdImage(bytes, writing, others);
  }

  /**
   * Measures the image.
   *
   * @param content stays readable until the image is written
   * @param reads is told of both times that the history is read
   */
  public static EtcdImage of(StoreContent content, ReadListener reads) throws IOException {
    return of(content, PartHead.getDefaultInstance(), reads);
  }

  /** The same for a backup, which records its place in a timeline. */
  static EtcdImage of(StoreContent content, PartHead head, ReadListener reads) throws IOException {
    var changes = new Changes(content, reads);
    var writer = BoltWriter.measured(EtcdBuckets.of(changes, stateOf(content), head.toByteArray()));
    return new EtcdImage(writer.bytes(), writer::write, Recipients.NONE);
  }

  /** The head of a backup. It is empty in other files, and once etcd has written to a backup. */
  public static PartHead headOf(EtcdStore backup) throws IOException {
    var head = PartHead.parseFrom(backup.backupHead());
    return head.getRevision() == backup.revision() ? head : PartHead.getDefaultInstance();
  }

  /** All but the keys. */
  public static StoreState stateOf(StoreContent content) {
    var leases = new ArrayList<EtcdLease>();
    // Without their checkpoints: an etcd that makes none of its own would renew such a lease for
    // its remaining time alone, ever after, and end it while its client keeps it alive.
    content.forEachLease(lease -> leases.add(new EtcdLease(lease.id(), lease.ttlSeconds(), 0)));
    var auth = AuthRegister.of(content);
    return new StoreState(
        Math.max(content.compactRevision(), 0),
        leases,
        auth.enabled(),
        auth.revision(),
        auth.users().values().stream().map(AuthCodec::wireOf).toList(),
        auth.roles().values().stream().map(AuthCodec::wireOf).toList(),
        AlarmRegister.of(content),
        QuotaRecords.rules(content));
  }

  /** The size of what {@link #write} writes. */
  public long bytes() {
    return bytes;
  }

  /** Writes the image from front to back. */
  public void write(OutputStream out) throws IOException {
    writing.write(out);
  }

  boolean isEncrypted() {
    return !recipients.isEmpty();
  }

  /** An upper limit of what {@link #writeFile} writes. */
  public long maxFileBytes() {
    return recipients.maxBytes(bytes + SnapshotDigest.BYTES);
  }

  /**
   * Writes a backup file: the image and its SHA-256. Returns what {@link #sumOf} the file must be.
   */
  public long writeFile(OutputStream file) throws IOException {
    var summed = new CheckedOutputStream(file, new CRC32C());
    var hashed = new HashingOutputStream(Hashing.sha256(), summed);
    recipients.write(
        isEncrypted() ? hashed : summed,
        out -> {
          var digest = SnapshotDigest.sha256();
          write(new DigestOutputStream(out, digest));
          out.write(digest.digest());
        });
    fileDigest = hashed.hash().toString();
    return summed.getChecksum().getValue();
  }

  /** The SHA-256 of the encrypted file that {@link #writeFile} wrote last. */
  String fileDigest() {
    return fileDigest;
  }

  /** The checksum of a file that is read back. */
  public static long sumOf(InputStream file) throws IOException {
    var summed = new CheckedInputStream(file, new CRC32C());
    var unused = summed.transferTo(OutputStream.nullOutputStream());
    return summed.getChecksum().getValue();
  }

  /** The history. The store has each change encoded as etcd has it. */
  private record Changes(StoreContent content, ReadListener reads) implements BucketContent {
    @Override
    public String name() {
      return EtcdBuckets.KEY;
    }

    @Override
    public void forEach(ItemConsumer items) throws IOException {
      content.forEachChange(
          (revision, delete, keyValue) -> {
            reads.read(keyValue.length);
            var key = new ChangeKey(revision.main(), revision.sub(), delete);
            items.item(key.encoded(), keyValue);
          });
    }

    @Override
    public void forEachSize(SizeConsumer sizes) throws IOException {
      content.forEachChangeSize(
          (delete, keyValueBytes) -> {
            reads.read(keyValueBytes);
            sizes.item(ChangeKey.bytes(delete), keyValueBytes);
          });
    }
  }
}
