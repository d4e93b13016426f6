package dev.keelson.server.backup;

import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.SavedLease;
import dev.keelson.api.backup.SavedState;
import dev.keelson.api.backup.StateChange;
import dev.keelson.api.backup.StateChanges;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.etcd.store.StoreState;
import dev.keelson.machine.time.Clock;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.apply.AlarmRegister;
import dev.keelson.server.state.apply.AuthRegister;
import dev.keelson.server.state.auth.AuthCodec;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.quota.QuotaRecords;
import dev.keelson.storage.mvcc.StateJournal;
import dev.keelson.storage.mvcc.StateJournal.Item;
import dev.keelson.storage.mvcc.StoreContent;
import dev.keelson.storage.mvcc.StoredLease;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Decides what the parts of one stream say about leases, users, roles and alarms: the state or its
 * difference if it has changed, and the changes at each revision within a part. Used by one thread.
 */
final class StateRecorder {
  /** Limits the share of time spent on reading leases, of which there may be many. */
  private static final int LEASE_SHARE = 50;

  private final Clock clock;

  /** Of the state that a reader of the written parts has; empty if that is not known. */
  private byte[] digest = new byte[0];

  /** Of all but the leases, at the last read. */
  private List<Object> settings = List.of();

  private boolean wholeStateDue = true;
  private long nextReadNanos;

  private final int wholeStateBytes;

  /** The base of the next delta. */
  private SavedState written = SavedState.getDefaultInstance();

  private long writtenId;

  StateRecorder(Clock clock, int wholeStateBytes) {
    this.wholeStateBytes = wholeStateBytes;
    this.clock = clock;
  }

  /** The next call of {@link #changedState} returns the whole state. */
  void reset() {
    wholeStateDue = true;
  }

  /**
   * The state for the last part of a view, unless it is unchanged. Changes to leases alone can
   * wait.
   *
   * @param after the revision that the part follows
   * @param isLast whether nothing can wait, because the member stops
   */
  Optional<PartContent> changedState(StoreContent content, long after, boolean isLast)
      throws IOException {
    long start = clock.nanoTime();
    if (content.revision() > after && content.journal().from(after).startRevision() >= after) {
      wholeStateDue = true;
    }
    List<Object> current =
        List.of(AuthRegister.of(content), AlarmRegister.of(content), QuotaRecords.rules(content));
    if (!wholeStateDue && !isLast && start - nextReadNanos < 0 && current.equals(settings)) {
      return Optional.empty();
    }
    settings = current;
    var state = stateOf(content);
    var sum = SnapshotDigest.sha256();
    state.writeTo(new DigestOutputStream(OutputStream.nullOutputStream(), sum));
    byte[] found = sum.digest();
    long end = clock.nanoTime();
    nextReadNanos = end + LEASE_SHARE * (end - start);
    if (!wholeStateDue && Arrays.equals(found, digest)) {
      return Optional.empty();
    }
    digest = found;
    var part = PartContent.newBuilder().setStateId(ByteBuffer.wrap(found).getLong());
    if (wholeStateDue || state.getSerializedSize() <= wholeStateBytes) {
      part.setState(state);
    } else {
      part.getStateDeltaBuilder()
          .setBaseId(writtenId)
          .addAllChanges(new ReplayedState(written).changesTo(new ReplayedState(state)));
    }
    written = state;
    writtenId = part.getStateId();
    wholeStateDue = false;
    return Optional.of(part.build());
  }

  /** Adds the changes up to {@code revision} to a part that is otherwise finished. */
  void addChanges(PartContent.Builder part, StoreContent content, long after, long revision) {
    if (revision <= after) {
      return;
    }
    var excerpt = content.journal().from(after);
    var changes =
        StateChanges.newBuilder().setFromRevision(Math.max(after, excerpt.startRevision()));
    if (excerpt.startRevision() <= revision) {
      if (excerpt.startRevision() >= after) {
        changes.setStart(stateBefore(excerpt, content));
      }
      excerpt.entries().stream()
          .filter(entry -> entry.revision() <= revision)
          .flatMap(entry -> redo(entry.item()).map(c -> c.setRevision(entry.revision())).stream())
          .forEach(changes::addChanges);
    }
    part.setStateChanges(changes);
    if (changes.getChangesCount() > 0 && !part.hasState() && !part.hasStateDelta()) {
      digest = new byte[0];
    }
  }

  private static SavedState stateOf(StoreContent content) {
    return encode(EtcdImage.stateOf(content));
  }

  static SavedState encode(StoreState state) {
    var saved =
        SavedState.newBuilder()
            .setAuthEnabled(state.authEnabled())
            .setAuthRevision(state.authRevision())
            .addAllUsers(state.users())
            .addAllRoles(state.roles())
            .addAllAlarms(state.alarms())
            .addAllQuotas(state.quotas());
    for (var lease : state.leases()) {
      saved.addLeases(
          SavedLease.newBuilder()
              .setId(lease.id())
              .setTtlSeconds(lease.ttl())
              .setRemainingSeconds(lease.remainingTtl()));
    }
    return saved.build();
  }

  /** Undoing an entry that is newer than the view leaves the view's value as it is. */
  private static SavedState stateBefore(StateJournal.Excerpt excerpt, StoreContent content) {
    var state = new ReplayedState(stateOf(content));
    for (var entry : excerpt.entries().reversed()) {
      undo(entry.item()).ifPresent(change -> state.apply(change.build()));
    }
    return state.saved();
  }

  private Optional<StateChange.Builder> redo(Item item) {
    return switch (item) {
      case Item.Lease lease -> Optional.of(ofLease(lease.id(), lease.after()));
      case Item.Meta meta ->
          ofMeta(meta.key(), Optional.of(meta.after())).map(change -> reduced(change, meta));
    };
  }

  /** The store keeps all users and roles in one record. */
  private StateChange.Builder reduced(StateChange.Builder change, Item.Meta meta) {
    if (change.getAuth().getSerializedSize() <= wholeStateBytes) {
      return change;
    }
    var before = new ReplayedState(undo(meta).orElseThrow().getAuth());
    return change.setAuthDelta(before.authDeltaTo(new ReplayedState(change.getAuth())));
  }

  private static Optional<StateChange.Builder> undo(Item item) {
    return switch (item) {
      case Item.Lease lease -> Optional.of(ofLease(lease.id(), lease.before()));
      case Item.Meta meta -> ofMeta(meta.key(), meta.before());
    };
  }

  private static StateChange.Builder ofLease(long id, Optional<StoredLease> lease) {
    return lease.isEmpty()
        ? StateChange.newBuilder().setRevoked(id)
        : StateChange.newBuilder()
            .setGranted(SavedLease.newBuilder().setId(id).setTtlSeconds(lease.get().ttlSeconds()));
  }

  /** Empty for records that backups do not hold, such as the members. */
  private static Optional<StateChange.Builder> ofMeta(Bytes key, Optional<Bytes> value) {
    return AuthRegister.ofMeta(key, value)
        .map(auth -> StateChange.newBuilder().setAuth(ofAuth(auth)))
        .or(
            () ->
                AlarmRegister.ofMeta(key, value)
                    .map(alarms -> SavedState.newBuilder().addAllAlarms(alarms))
                    .map(alarms -> StateChange.newBuilder().setAlarms(alarms)))
        .or(() -> QuotaRecords.ofMeta(key, value).map(StateChange.newBuilder()::setQuotas));
  }

  private static SavedState ofAuth(AuthState auth) {
    return SavedState.newBuilder()
        .setAuthEnabled(auth.enabled())
        .setAuthRevision(auth.revision())
        .addAllUsers(auth.users().values().stream().map(AuthCodec::wireOf).toList())
        .addAllRoles(auth.roles().values().stream().map(AuthCodec::wireOf).toList())
        .build();
  }
}
