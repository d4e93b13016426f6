package dev.keelson.server.admin;

import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.backup.EtcdImage;
import dev.keelson.server.datadir.RecoveryException;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.state.apply.AuthRegister;
import dev.keelson.server.state.apply.CommandReplay;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.VersionRegister;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.mvcc.KeyLosses;
import dev.keelson.storage.mvcc.RecordSalvage;
import dev.keelson.storage.mvcc.SalvagedStore;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.TableFiles;
import dev.keelson.storage.mvcc.engine.TolerantReader;
import dev.keelson.storage.wal.SalvagedLog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The readable state of a corrupt data directory, in a temporary store. The directory is locked and
 * not modified. Confined to one thread.
 */
public final class Salvage implements AutoCloseable {
  /** Exceeds the revisions that a cluster can have issued after the salvaged one. */
  private static final long BUMP = 1_000_000_000;

  private static final int MAX_PROBLEMS = 10;

  private final StorageEnvironment tools;
  private final Path scratch;
  private final CloseStack held;
  private final List<String> warnings = new ArrayList<>();
  private final DamagedDirectory directory;
  private final SalvagedLog log;
  private final SalvagedStore salvaged;
  private final SalvageReplay replay;
  private Optional<Configuration> members = Optional.empty();

  /** The store has applied this entry, so it is committed. */
  private LogPosition applied = LogPosition.ZERO;

  private int stores;

  /**
   * Salvages a directory.
   *
   * @param scratch for temporary files, which the caller deletes
   * @throws IOException with one line for the operator
   */
  public static Salvage of(StorageEnvironment tools, DirectoryRestore.Source source, Path scratch)
      throws IOException {
    var held = new CloseStack();
    try {
      return new Salvage(tools, source, scratch, held);
    } catch (IOException | RuntimeException e) {
      held.close();
      throw e;
    }
  }

  /** Whether the markers and the WAL could be those of a copy of a running member. */
  static boolean mayBeCopy(StorageEnvironment tools, DirectoryRestore.Source source) {
    try (var held = new CloseStack()) {
      var directory = new DamagedDirectory(tools.disk(), source.dataDir(), source.walDir(), held);
      var log = new SalvagedLog(tools.disk(), directory.files.wal(), directory.identity);
      var unused = directory.store();
      return directory.warnings.isEmpty()
          && log.problems().isEmpty()
          && (log.endsEarly() || !log.lacksEnd());
    } catch (IOException e) {
      return false;
    }
  }

  private Salvage(
      StorageEnvironment tools, DirectoryRestore.Source source, Path scratch, CloseStack held)
      throws IOException {
    this.tools = tools;
    this.scratch = scratch;
    this.held = held;
    this.directory = new DamagedDirectory(tools.disk(), source.dataDir(), source.walDir(), held);
    this.log = new SalvagedLog(tools.disk(), directory.files.wal(), directory.identity);
    var tables = new TableFiles(directory.store());
    warnings.addAll(directory.warnings);
    warn(log.problems());
    this.salvaged = readStore(tables);
    boolean isAlone = isOnlyVoter();
    long committed =
        source.includeUncommitted() || isAlone
            ? Long.MAX_VALUE
            : Math.max(log.commit(), applied.index());
    this.replay = new SalvageReplay(salvaged, committed);
    replay.run(log);
    if (lacksEntries()) {
      salvaged.losses().doubtAll();
    }
    salvaged.finish();
    explain(isAlone);
  }

  /** Prefers an older state that is exact, if the WAL has every entry since. */
  private SalvagedStore readStore(TableFiles tables) throws IOException {
    var newest = readNewest(tables);
    applied = newest.store().applied();
    members = MemberRegister.load(newest.store()).map(MemberRegister::configuration);
    var refusal = VersionRegister.load(newest.store()).current().refusalOf(directory.files.root());
    if (refusal.isPresent()) {
      throw new RecoveryException(refusal.get());
    }
    if (newest.isExact()) {
      return newest;
    }
    try (var intact = TolerantReader.lastIntact(tables, scratch.resolve("intact"));
        var empty = tools.engines().open(scratch.resolve("empty"))) {
      for (var reader : List.<EngineReader>of(intact, empty)) {
        var source = new RecordSalvage(tables, reader);
        if (source.applied().isPresent() && leadsToApplied(source.applied().get())) {
          var older = fill(source);
          if (older.isExact() && mayReach(older, newest)) {
            return older;
          }
        }
      }
    }
    return newest;
  }

  private SalvagedStore readNewest(TableFiles tables) throws IOException {
    try (var reader = TolerantReader.newest(tables, scratch.resolve("newest"));
        var unlisted = TolerantReader.withoutManifest()) {
      var problems = new ArrayList<>(reader.problems());
      var source = new RecordSalvage(tables, reader);
      long inFiles = source.newestApplied().index();
      // A manifest that has lost its end looks valid, but ignores the newer files.
      boolean isStale =
          source
              .applied()
              .filter(at -> at.index() < inFiles && !log.continues(at.index()))
              .isPresent();
      if (isStale) {
        problems.add("the MANIFEST in " + tables.directory() + " is older than the table files");
      }
      warn(problems);
      return fill(isStale ? new RecordSalvage(tables, unlisted) : source);
    }
  }

  private boolean leadsToApplied(LogPosition from) throws IOException {
    return log.continues(from.index())
        && (from.index() >= applied.index()
            || log.read(applied.index()).stream().anyMatch(one -> one.position().equals(applied)));
  }

  /** Without a state record, only the keys show that the WAL ends before the store. */
  private boolean mayReach(SalvagedStore older, SalvagedStore newest) {
    long entries = log.lastIndex() - older.store().applied().index();
    return newest.certainty().position()
        || older.store().revision() + entries >= newest.store().revision();
  }

  private SalvagedStore fill(RecordSalvage source) throws IOException {
    Path own = scratch.resolve("state-" + ++stores);
    tools.disk().createDirectories(own);
    var store = new SalvagedStore(tools.engines(), own);
    held.add(store);
    store.fill(source, CommandReplay.NOTES, StorageEnvironment.UNCACHED);
    return store;
  }

  /** Such a member commits everything in its WAL at its next start. */
  private boolean isOnlyVoter() throws IOException {
    members =
        members.or(() -> MemberRegister.load(salvaged.store()).map(MemberRegister::configuration));
    var entries = log.read(salvaged.store().applied().index() + 1);
    for (; !entries.isEmpty(); entries = log.read(entries.getLast().index() + 1)) {
      for (var entry : entries) {
        if (entry.type() == EntryType.CONFIGURATION) {
          members = Optional.of(ConfigurationCodec.decode(entry.payload()));
        }
      }
    }
    var self = List.of(directory.identity.memberId());
    return members.filter(one -> one.voters().equals(self) && !one.isJoint()).isPresent();
  }

  private boolean lacksEntries() {
    return log.lacksEnd() || replay.hasGap || replay.isBehind;
  }

  private void warn(List<String> problems) {
    problems.stream().limit(MAX_PROBLEMS).forEach(warnings::add);
    if (problems.size() > MAX_PROBLEMS) {
      warnings.add("%d similar problems are not shown".formatted(problems.size() - MAX_PROBLEMS));
    }
  }

  private void explain(boolean isAlone) throws IOException {
    warnIf(
        log.endsEarly(),
        "the WAL ends before its last synced write. This is normal for a copy of a running member,"
            + " which lacks the writes during and after the copy. Otherwise the disk has lost"
            + " acknowledged writes");
    warnIf(
        lacksEntries(),
        "WAL entries are missing or corrupt, so any key, lease, user or role may be outdated");
    warnIf(
        replay.skipped > 0,
        ("%d WAL entries were not applied, because their effect depends on lost data. Their keys"
                + " are listed, and leases and quotas may be outdated")
            .formatted(replay.skipped));
    warnIf(
        replay.uncommitted > 0,
        ("the last %d WAL entries were not applied, because they may not be committed."
                + " --include-uncommitted applies them")
            .formatted(replay.uncommitted));
    warnIf(!salvaged.certainty().leases(), "leases may be missing or outdated");
    warnIf(
        salvaged.replacedLeases() > 0,
        "%d leases have keys but no readable record, and get a TTL of %d seconds"
            .formatted(salvaged.replacedLeases(), SalvagedStore.REPLACED_TTL_SECONDS));
    warnIf(
        hasStaleSettings() || lacksEntries(),
        "users, roles, quotas and alarms may be missing or outdated. Authentication is %s in the"
                .formatted(isAuthEnabled() ? "enabled" : "DISABLED")
            + " salvaged data: check it before clients connect");
    warnIf(
        !isAlone && members.isPresent(),
        "the member has peers, which may have acknowledged later writes");
  }

  private void warnIf(boolean condition, String warning) {
    if (condition) {
      warnings.add(warning);
    }
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  public long revision() {
    return salvaged.store().revision();
  }

  /** The {@code --bump-revision} that keeps revisions from going backwards. */
  public long bumpRevision() {
    return BUMP + replay.skippedRaise;
  }

  public boolean isAuthEnabled() {
    try (var view = salvaged.store().openView()) {
      return AuthRegister.of(view.content()).enabled();
    }
  }

  /** Whether users, roles or other settings are unreadable, or may have skipped or lost changes. */
  public boolean hasStaleSettings() {
    // The WAL of a copy lacks its end too, but is not corrupt.
    boolean hasLostEntries = replay.hasGap || (lacksEntries() && !log.problems().isEmpty());
    return !salvaged.certainty().settings() || replay.skippedAuth || hasLostEntries;
  }

  /** Whether the member had exactly this state at some time. */
  boolean isConsistent() throws IOException {
    return salvaged.isExact() && isCertain();
  }

  /** Whether nothing is lost or uncertain, apart from the keys in {@link #losses}. */
  public boolean isComplete() throws IOException {
    return isCertain() && !lacksEntries() && replay.uncommitted == 0;
  }

  private boolean isCertain() throws IOException {
    return salvaged.certainty().equals(SalvagedStore.Certainty.ALL)
        && replay.skipped == 0
        && !replay.hasGap
        && !directory.hasDiverged();
  }

  public KeyLosses losses() {
    return salvaged.losses();
  }

  /** Writes the snapshot, and returns the number of keys in it. */
  public long writeSnapshot(OutputStream out) throws IOException {
    try (var view = salvaged.store().openView()) {
      var unused = EtcdImage.of(view.content(), bytes -> {}).writeFile(out);
      long[] keys = {0};
      view.content().forEachChangeSize((delete, bytes) -> keys[0] += delete ? 0 : 1);
      return keys[0];
    }
  }

  /** Flushes the temporary store, and returns its directory. */
  Path flush() {
    salvaged.store().flush();
    return salvaged.directory();
  }

  @Override
  public void close() {
    held.close();
  }
}
