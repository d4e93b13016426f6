package dev.keelson.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.command.Command;
import dev.keelson.api.migration.MigrationProgress;
import dev.keelson.api.migration.MigrationState;
import dev.keelson.api.migration.MigrationState.Role;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.journal.CommandWriter;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoreContent;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the cluster is the standby of a migration, as of the last applied entry. The apply thread
 * changes it, and any thread reads it.
 */
public final class StandbyRegister {
  static final String NO_DOWNGRADE =
      "etcdserver: cannot downgrade the standby of a migration, because older releases would accept"
          + " writes; complete the cut-over first";

  private static final Logger log = LoggerFactory.getLogger(StandbyRegister.class);
  private static final Bytes KEY = Bytes.wrap("migration".getBytes(StandardCharsets.UTF_8));

  /**
   * A note, because members of release 0.2.0 do not store it, and the state hash must not differ.
   */
  private static final String PROGRESS = "migration-progress";

  private volatile MigrationState state;

  private StandbyRegister(MigrationState state) {
    this.state = state;
  }

  public static StandbyRegister load(MvccStore store) {
    return new StandbyRegister(decode(store.getMeta(KEY)));
  }

  /** The state in a view of the store. */
  public static MigrationState of(StoreContent content) {
    return decode(content.meta(KEY));
  }

  /** The last report of {@code keelson migrate}; without a time if there was none. */
  public static MigrationProgress progressOf(StoreContent content) {
    return decode(content.notes().get(PROGRESS)).getProgress();
  }

  /** Loads the state of a newly installed snapshot. */
  void reload(MvccStore store) {
    state = decode(store.getMeta(KEY));
  }

  public boolean isStandby() {
    return state.getRole() == Role.STANDBY;
  }

  public boolean isPromoted() {
    return state.getRole() == Role.PROMOTED;
  }

  /** Either the migration or the clients can change keys and leases, never both. */
  Optional<EtcdError> refusal(Command command) {
    if (command.getOnStandby()) {
      return isStandby() ? Optional.empty() : Optional.of(EtcdError.NOT_STANDBY);
    }
    return isStandby() && changesKeysOrLeases(command)
        ? Optional.of(EtcdError.STANDBY)
        : Optional.empty();
  }

  /** Automatic compaction continues, because the operator has asked for it. */
  private static boolean changesKeysOrLeases(Command command) {
    return CommandWriter.canWrite(command)
        || command.hasLeaseGrant()
        || (command.hasCompaction() && !command.getCaller().getMember());
  }

  ApplyResult apply(MvccStore store, MigrationState request, long revision) {
    if (request.hasProgress()
        && request.getRole() == Role.STANDBY
        && request.getLastRevision() < 0) {
      if (isStandby() && request.getSourceClusterId() == state.getSourceClusterId()) {
        store.putNote(PROGRESS, Bytes.wrap(request.toByteArray()));
      }
      return new ApplyResult.MigrationDone(revision, state);
    }
    var next =
        switch (request.getRole()) {
          case NONE -> MigrationState.getDefaultInstance();
          case STANDBY -> request.toBuilder().clearLastRevision().build();
          case PROMOTED, UNRECOGNIZED -> request;
        };
    if (next.equals(state)) {
      return new ApplyResult.MigrationDone(revision, state);
    }
    var obstacle = obstacle(request, revision);
    if (obstacle.isPresent()) {
      return new ApplyResult.Rejected(StatusCode.FAILED_PRECONDITION, "keelson: " + obstacle.get());
    }
    state = next;
    store.putMeta(KEY, Bytes.wrap(next.toByteArray()));
    log.info(
        "the cluster's role in a migration has changed role={} source={} revision={}",
        next.getRole(),
        Long.toHexString(request.getSourceClusterId()),
        revision);
    return new ApplyResult.MigrationDone(revision, state);
  }

  private Optional<String> obstacle(MigrationState next, long revision) {
    if (isPromoted()) {
      return Optional.of("this cluster is already promoted");
    }
    if (isStandby() && next.getSourceClusterId() != state.getSourceClusterId()) {
      return Optional.of("this cluster follows cluster %x".formatted(state.getSourceClusterId()));
    }
    if (next.getRole() == Role.UNRECOGNIZED || isStandby() == (next.getRole() == Role.STANDBY)) {
      return Optional.of(
          "cannot change the role from " + state.getRole() + " to " + next.getRole());
    }
    return next.getLastRevision() != revision
        ? Optional.of(
            "this cluster is at revision %d, not at %d".formatted(revision, next.getLastRevision()))
        : Optional.empty();
  }

  private static MigrationState decode(Optional<Bytes> stored) {
    try {
      return stored.isEmpty()
          ? MigrationState.getDefaultInstance()
          : MigrationState.parseFrom(stored.get().toArray());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse the stored state of the migration", e);
    }
  }
}
