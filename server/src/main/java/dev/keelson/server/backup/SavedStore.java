package dev.keelson.server.backup;

import dev.keelson.etcd.store.ChangeConsumer;
import dev.keelson.etcd.store.EtcdLease;
import dev.keelson.etcd.store.StoreState;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/** The store as it was at one moment, read from a backup and the changes after it. */
public final class SavedStore implements Closeable {
  /** For a lease that keys name, but that no saved state has. */
  private static final long UNKNOWN_TTL_SECONDS = 60;

  private final SavedStream stream;
  private final OpenBackup backup;
  private final Replay replay;
  private final long revision;
  private final List<Problem> warnings;

  /** Leases that keys name, and that an inexact state may lack. */
  private final Map<Long, EtcdLease> named = new LinkedHashMap<>();

  /**
   * What to restore.
   *
   * @param history the ID of a timeline; needed if the request can mean several
   * @param allowStaleState accept a revision whose leases, users, roles or alarms are not known
   *     exactly, with those that were saved before it
   */
  public record Request(Wanted wanted, Optional<String> history, boolean allowStaleState) {
    /** An exact state of the only history. */
    public static Request of(Wanted wanted) {
      return new Request(wanted, Optional.empty(), false);
    }
  }

  SavedStore(
      SavedStream stream, OpenBackup backup, Replay replay, long revision, List<Problem> warnings) {
    this.stream = stream;
    this.backup = backup;
    this.replay = replay;
    this.revision = revision;
    this.warnings = List.copyOf(warnings);
  }

  /** Opens an exact state of the location's only history. */
  public static SavedStore open(BackupPlace place, Wanted wanted, BackupDirectory temporary)
      throws IOException {
    return open(place, Request.of(wanted), temporary);
  }

  /**
   * Opens the requested state.
   *
   * @param temporary holds the copy of a remote backup
   * @throws IOException that names what is missing, if the location does not have that state
   */
  public static SavedStore open(BackupPlace place, Request request, BackupDirectory temporary)
      throws IOException {
    return RestoreSearch.open(new OpenBackup.Opener(place, temporary, unused -> {}), request);
  }

  /** Of the store at that moment. */
  public long revision() {
    return revision;
  }

  public long compactedRevision() {
    return replay.compactedRevision();
  }

  /** The ID of the timeline that has this state. */
  public String timeline() {
    return Timeline.idOf(stream);
  }

  /** Damage that the restore works around, and anything that it cannot restore exactly. */
  public List<Problem> warnings() {
    return warnings;
  }

  /** Why a newer backup could not be used; empty if there was no fallback. */
  Optional<Problem> skippedBackup() {
    return warnings.stream()
        .filter(problem -> !problem.harmless() && BackupFile.of(problem.file()).isPresent())
        .findFirst();
  }

  /** Reads the whole history up to the moment; called once, and first. */
  public void changes(ChangeConsumer consumer) throws IOException {
    backup.store().changes(consumer);
    ChangeConsumer noting =
        change -> {
          long lease = change.keyValue().getLease();
          if (lease != 0) {
            named.computeIfAbsent(lease, id -> new EtcdLease(id, UNKNOWN_TTL_SECONDS, 0));
          }
          consumer.change(change);
        };
    long complete = stream.forEachChange(backup.file().revision(), revision, noting, () -> false);
    if (complete < revision) {
      throw new IOException(
          "%s changed during the restore and now lacks the changes from revision %d to %d"
              .formatted(stream.place(), complete + 1, revision));
    }
  }

  /**
   * Leases, users, roles and alarms.
   *
   * @param hasKeys whether a lease has keys at that moment
   */
  public StoreState state(LongPredicate hasKeys) throws IOException {
    var known = replay.state();
    var leases = new ArrayList<EtcdLease>();
    for (var lease : known.getLeasesList()) {
      named.remove(lease.getId());
      leases.add(new EtcdLease(lease.getId(), lease.getTtlSeconds(), lease.getRemainingSeconds()));
    }
    for (var later : replay.laterLeases()) {
      named.computeIfPresent(
          later.getId(), (id, unused) -> new EtcdLease(id, later.getTtlSeconds(), 0));
    }
    named.values().stream().filter(lease -> hasKeys.test(lease.id())).forEach(leases::add);
    return new StoreState(
        compactedRevision(),
        leases,
        known.getAuthEnabled(),
        known.getAuthRevision(),
        known.getUsersList(),
        known.getRolesList(),
        known.getAlarmsList(),
        known.getQuotasList());
  }

  @Override
  public void close() throws IOException {
    backup.close();
  }
}
