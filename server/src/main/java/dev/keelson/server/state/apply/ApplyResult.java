package dev.keelson.server.state.apply;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.migration.MigrationState;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.storage.mvcc.KeyValue;
import java.util.List;

/** The result of a command. Equal on every member, except for parts that only the client needs. */
public sealed interface ApplyResult {

  /**
   * A put.
   *
   * @param previous the key before, if it was asked for and existed
   */
  record PutDone(long revision, List<KeyValue> previous) implements ApplyResult {
    public PutDone {
      previous = List.copyOf(previous);
    }
  }

  /**
   * A delete of a range.
   *
   * @param previous the deleted keys in key order, if asked for
   */
  record DeleteDone(long revision, long deleted, List<KeyValue> previous) implements ApplyResult {
    public DeleteDone {
      previous = List.copyOf(previous);
    }
  }

  /**
   * A transaction.
   *
   * @param response complete but for the outer header
   */
  record TxnDone(long revision, TxnResponse response) implements ApplyResult {}

  /** A compaction, in force; its keys are not removed yet. */
  record CompactionDone(long revision) implements ApplyResult {}

  /**
   * A lease was granted, revoked or checkpointed, or a decision about it came too late to count.
   */
  record LeaseDone(long revision) implements ApplyResult {}

  /** The member's name and client URLs are published. */
  record MemberPublished() implements ApplyResult {}

  /**
   * An alarm request.
   *
   * @param alarms those it found, raised or ended
   */
  record AlarmDone(long revision, List<AlarmMember> alarms) implements ApplyResult {
    public AlarmDone {
      alarms = List.copyOf(alarms);
    }
  }

  /** A change of the members has taken effect. */
  record MembersChanged(MemberTable table) implements ApplyResult {}

  /** A claim about a state hash was recorded; the store has not changed. */
  record ClaimNoted() implements ApplyResult {}

  /** A change of the version that the cluster speaks, which may have come too late to count. */
  record VersionDone(long revision, ClusterVersion version) implements ApplyResult {}

  /** Users or roles were changed, or needed no change. */
  record AuthDone(long revision) implements ApplyResult {}

  /**
   * A quota was set or deleted, or more keys were counted.
   *
   * @param counting whether existing keys remain to be counted
   */
  record QuotaDone(long revision, boolean counting) implements ApplyResult {}

  /** The cluster has this role in a migration. */
  record MigrationDone(long revision, MigrationState state) implements ApplyResult {}

  /** The command changed nothing, for a reason that has no fixed message. */
  record Rejected(StatusCode code, String message) implements ApplyResult {}

  /** A login has created a token. */
  record LoggedIn(long revision, String token) implements ApplyResult {}

  /** The users have changed since the password was checked: it must be checked again (AU28). */
  record LoginOutdated() implements ApplyResult {}

  /**
   * The command changed nothing. Exception: a write that found this member's quota full was
   * applied, but its client gets this error (Q6).
   */
  record Refused(EtcdError error) implements ApplyResult {}
}
