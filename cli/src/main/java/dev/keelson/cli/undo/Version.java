package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.api.mvccpb.KeyValue;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * A key as one revision left it.
 *
 * @param kv of a deleted key, only its name and the revision of the delete
 */
record Version(KeyValue kv) implements SortedSpool.Item {
  /** Object headers and references, for each key that is held in memory. */
  static final int OVERHEAD_BYTES = 200;

  static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

  static Version deleted(ByteString key, long revision) {
    return new Version(KeyValue.newBuilder().setKey(key).setModRevision(revision).build());
  }

  ByteString key() {
    return kv.getKey();
  }

  long revision() {
    return kv.getModRevision();
  }

  boolean exists() {
    return kv.getCreateRevision() != 0;
  }

  /** Whether a reader sees the same in both, apart from revisions. */
  boolean hasContentOf(Version other) {
    return exists() == other.exists()
        && kv.getLease() == other.kv.getLease()
        && kv.getValue().equals(other.kv.getValue());
  }

  /** What the key counts toward a quota by prefix. */
  long quotaBytes() {
    return exists() ? (long) key().size() + kv.getValue().size() : 0;
  }

  /** Locks and elections name each key after its lease, as in {@code /lock/694d7a5c}. */
  boolean isLockKey() {
    return kv.getLease() != 0
        && Stream.of("", "/read", "/write")
            .anyMatch(
                mode ->
                    key()
                        .endsWith(
                            ByteString.copyFromUtf8(
                                "/" + Long.toString(kv.getLease(), 16) + mode)));
  }

  Version withLease(long lease) {
    return new Version(kv.toBuilder().setLease(lease).build());
  }

  Version withoutValue() {
    return new Version(kv.toBuilder().clearValue().build());
  }

  @Override
  public int bytes() {
    return kv.getSerializedSize() + OVERHEAD_BYTES;
  }

  @Override
  public void write(DataOutputStream out) throws IOException {
    out.writeInt(kv.getSerializedSize());
    out.write(kv.toByteArray());
  }

  static Version read(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return new Version(KeyValue.parseFrom(bytes));
  }

  /** Leaves out the value, which may be secret. */
  @Override
  public String toString() {
    return key().toStringUtf8() + "@" + revision();
  }
}
