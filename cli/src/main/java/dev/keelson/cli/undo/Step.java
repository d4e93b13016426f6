package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;

/**
 * The plan for one key.
 *
 * @param wanted the key's earlier state
 * @param found its last known change; revision 0 if that is not known
 * @param addedBytes what the write adds to a quota by prefix; negative if it frees bytes
 */
record Step(Action action, Version wanted, Version found, long addedBytes)
    implements SortedSpool.Item {
  /**
   * Keys are written in the order of their creation, so that an owner exists before what it owns.
   * Deletes follow, in the opposite order.
   */
  static final Comparator<Step> WRITE_ORDER =
      Comparator.comparingLong(
              (Step step) ->
                  step.wanted.exists()
                      ? step.wanted.kv().getCreateRevision()
                      : Long.MAX_VALUE - step.found.kv().getCreateRevision())
          .thenComparing(Step::key, Version.KEY_ORDER);

  static final Comparator<Step> LIST_ORDER =
      Comparator.comparing(Step::action).thenComparing(Step::key, Version.KEY_ORDER);

  ByteString key() {
    return wanted.key();
  }

  long lease() {
    return wanted.kv().getLease();
  }

  /** The lease that a list names: the one that keeps the key from being written, if any. */
  long listedLease() {
    long current = found.kv().getLease();
    return action == Action.LIVE_LEASE && current != 0 ? current : lease();
  }

  /** Whether the write leaves more space in a quota by prefix. */
  boolean freesQuota() {
    return addedBytes < 0;
  }

  /** The key's revision as a transaction compares it: 0 for a key that does not exist. */
  long guard() {
    return found.exists() ? found.revision() : 0;
  }

  /** The same key for a list, which needs no value. */
  Step listed(Action as, Version seen) {
    return new Step(as, wanted.withoutValue(), seen.withoutValue(), addedBytes);
  }

  @Override
  public int bytes() {
    return wanted.bytes() + found.bytes();
  }

  @Override
  public void write(DataOutputStream out) throws IOException {
    out.writeUTF(action.name());
    wanted.write(out);
    found.write(out);
    out.writeLong(addedBytes);
  }

  static Step read(DataInputStream in) throws IOException {
    return new Step(
        Action.valueOf(in.readUTF()), Version.read(in), Version.read(in), in.readLong());
  }
}
