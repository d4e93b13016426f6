package dev.keelson.server.bootstrap.recovery;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.MemberChange;
import dev.keelson.api.command.Recovery;
import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.bootstrap.restore.Tools;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.MemberTableCodec;
import dev.keelson.server.replication.snapshot.InstallMarker;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.apply.VersionRegister;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.StoppedLog;
import dev.keelson.storage.wal.Wal;
import dev.keelson.storage.wal.WalConfig;
import dev.keelson.storage.wal.WalIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The data directory of a member that does not run. It is locked against a start, and read without
 * a change until {@link #becomeOnlyMember}. Confined to one thread.
 */
public final class StoppedMember implements AutoCloseable {
  private static final MvccConfig STORE = new MvccConfig(1_000, 0, 0, 0);
  private static final long READ_BYTES = 1 << 20;

  private final Disk disk;
  private final Path dataDir;
  private final MemberDirectory files;
  private final MemberFile self;
  private final StoppedLog log;
  private final Content content;
  private final Locks locks;

  /**
   * What store and log hold together.
   *
   * @param applied the last entry in the store
   * @param revision of the store
   * @param newestRevision the highest that the log may still lead to
   * @param members with the names and addresses that the log gives them
   * @param configuration the last in the log, committed or not
   */
  public record Content(
      LogPosition applied,
      long revision,
      long newestRevision,
      MemberTable members,
      Configuration configuration) {}

  private StoppedMember(
      Disk disk, Path dataDir, MemberFile self, StoppedLog log, Content content, Locks locks) {
    this.disk = disk;
    this.dataDir = dataDir;
    this.files = locks.files;
    this.self = self;
    this.log = log;
    this.content = content;
    this.locks = locks;
  }

  /**
   * Reads a member's data.
   *
   * @param walDir of its log, if that has a place of its own
   * @throws IOException with one line for the operator: there is none, it is in use, or it cannot
   *     be trusted
   */
  public static StoppedMember open(Tools tools, Path dataDir, Optional<Path> walDir)
      throws IOException {
    var disk = tools.disk();
    var files = MemberDirectory.of(disk, dataDir, walDir);
    // Before any lock file is made: a directory that is not ours stays as it is.
    if (!MemberFile.exists(disk, files.home())) {
      throw new RecoveryException(
          "%s is not a complete data directory: the file MEMBER is missing".formatted(dataDir));
    }
    if (!disk.exists(files.wal())) {
      throw new RecoveryException(
          "%s has no WAL in %s: pass its WAL directory as --wal-dir"
              .formatted(dataDir, files.wal()));
    }
    var locks = new Locks(files);
    try {
      locks.take(disk);
      return open(tools, dataDir, locks);
    } catch (EngineException e) {
      locks.close();
      throw new RecoveryException("cannot use %s: %s".formatted(dataDir, e.getMessage()));
    } catch (IOException | RuntimeException e) {
      locks.close();
      throw e;
    }
  }

  private static StoppedMember open(Tools tools, Path dataDir, Locks locks) throws IOException {
    var disk = tools.disk();
    var home = locks.files.home();
    if (disk.exists(home.resolve(MemberDirectory.DIVERGED))) {
      throw new RecoveryException(
          dataDir + " cannot be used: its state is corrupt or has diverged from the other members");
    }
    var self = MemberFile.read(disk, home).orElseThrow();
    var identity = self.identity();
    var log =
        StoppedLog.open(
            disk, locks.files.wal(), new WalIdentity(identity.clusterId(), identity.memberId()));
    try {
      Path live = StateDirectory.find(disk, home.resolve(MemberDirectory.STATE));
      try (var store = MvccStore.open(tools.engines().openReadOnly(live), STORE)) {
        var later = VersionRegister.load(store).current().refusalOf(dataDir);
        if (later.isPresent()) {
          throw new RecoveryException(later.get());
        }
        var members =
            MemberRegister.load(store)
                .orElseThrow(
                    () ->
                        new RecoveryException(
                            dataDir + " belongs to a member that has never started"));
        requireOneState(dataDir, new InstallMarker(disk, home), log, store.applied());
        return new StoppedMember(disk, dataDir, self, log, contentOf(store, members, log), locks);
      }
    } catch (IOException | RuntimeException e) {
      log.close();
      throw e;
    }
  }

  /** The log must reach back to the store, and hold the entry that it has applied (DU-apply). */
  private static void requireOneState(
      Path dataDir, InstallMarker marker, StoppedLog log, LogPosition applied) throws IOException {
    if (marker.get().filter(applied::equals).isPresent()) {
      throw new RecoveryException(
          dataDir
              + " has an unfinished snapshot installation: start the member once, then stop it");
    }
    boolean reaches = applied.index() >= log.firstIndex() - 1 && applied.index() <= log.lastIndex();
    if (!reaches || log.termAt(applied.index()) != applied.term()) {
      throw new RecoveryException(
          ("%s is incomplete: the store has applied entry %d of term %d, but the WAL"
                  + " holds entries %d to %d")
              .formatted(
                  dataDir, applied.index(), applied.term(), log.firstIndex(), log.lastIndex()));
    }
  }

  /** Combines a store with the entries of its WAL that it has not applied. */
  public static Content contentOf(MvccStore store, MemberRegister register, LogReader log)
      throws InvalidProtocolBufferException {
    long raised = 0;
    long commands = 0;
    var configuration = register.configuration();
    var members = register.table();
    long next = store.applied().index() + 1;
    while (next <= log.lastIndex()) {
      for (Entry entry : log.read(next, log.lastIndex() + 1, READ_BYTES)) {
        var command = Command.getDefaultInstance();
        if (entry.type() == EntryType.CONFIGURATION) {
          var decoded = ConfigurationCodec.decodeWithNote(entry.payload());
          configuration = decoded.configuration();
          command = Command.parseFrom(decoded.note().toArray());
          raised += command.getMemberChange().getRecovery().getRaiseRevision();
        } else if (entry.type() == EntryType.COMMAND) {
          command = Command.parseFrom(entry.payload().toArray());
          commands++;
        }
        members = described(members, command);
        next++;
      }
    }
    long revision = store.revision() + raised;
    return new Content(store.applied(), revision, revision + commands, members, configuration);
  }

  /** The members with the names and addresses that a command gives them. */
  private static MemberTable described(MemberTable members, Command command) {
    var change = command.getMemberChange();
    if (change.hasAdd()) {
      return members.with(MemberTableCodec.decode(change.getAdd()));
    }
    if (change.hasUpdate()) {
      var urls = change.getUpdate().getPeerUrlsList();
      return members
          .find(change.getUpdate().getMemberId())
          .map(member -> members.with(member.withPeerUrls(urls)))
          .orElse(members);
    }
    var told = command.getMemberAttributes();
    return members
        .find(told.getMemberId())
        .map(known -> known.published(told.getName(), told.getClientUrlsList()))
        .map(
            known ->
                known.incarnation() == 0 ? known.withIncarnation(told.getIncarnation()) : known)
        .map(members::with)
        .orElse(members);
  }

  // ---- What it holds ----------------------------------------------------------------------------

  public long id() {
    return self.identity().memberId();
  }

  public long clusterId() {
    return self.identity().clusterId();
  }

  public String name() {
    return self.name();
  }

  public Path dataDir() {
    return dataDir;
  }

  /** Where its log is: the files that change with each write. */
  public Path walDir() {
    return files.wal();
  }

  /** The last entry of its log, committed or not. */
  public LogPosition last() {
    return log.last();
  }

  public Content content() {
    return content;
  }

  /** The last term that it knows of. */
  long term() {
    return log.hardState().term();
  }

  /** The last entry that it knows as committed. */
  long commit() {
    return Math.max(log.hardState().commit(), content.applied.index());
  }

  /** Whether it certainly holds another entry there than the other one. */
  boolean differsAt(long index, StoppedMember other) {
    return isIn(log, index)
        && isIn(other.log, index)
        && log.termAt(index) != other.log.termAt(index);
  }

  /**
   * Whether the two know a member id with different data directories. Then one belongs to a cluster
   * that was bootstrapped again under the same ids, and equal terms prove nothing.
   */
  boolean knowsOtherDisksThan(StoppedMember other) {
    return content.members.members().stream()
        .map(Member::id)
        .filter(id -> incarnationOf(id) != 0 && other.incarnationOf(id) != 0)
        .anyMatch(id -> incarnationOf(id) != other.incarnationOf(id));
  }

  private long incarnationOf(long member) {
    return member == id()
        ? self.identity().incarnation()
        : content.members.find(member).map(Member::incarnation).orElse(0L);
  }

  private static boolean isIn(LogReader log, long index) {
    return index >= log.firstIndex() - 1 && index <= log.lastIndex();
  }

  /** Whether that is a member, by the end of this one's log. */
  boolean counts(long id) {
    var last = content.configuration;
    return last.voters().contains(id)
        || last.learners().contains(id)
        || last.joining().contains(id);
  }

  /** Whether it was a member and is none any more, by what this one has. */
  boolean hasRemoved(long id) {
    return content.members.isRemoved(id) || (content.members.find(id).isPresent() && !counts(id));
  }

  /** Whether it is the only member already. */
  public boolean isAlone() {
    return content.configuration.members().equals(Set.of(id()));
  }

  // ---- What changes it --------------------------------------------------------------------------

  /**
   * Ends the log with a configuration of this member alone, which is in force as soon as it is
   * there: at its next start the member elects itself, and commits all that its log holds. After a
   * crash that entry is there as a whole or not at all.
   *
   * @param term above each that a survivor knows
   * @param raiseRevision see {@link MvccStore#raiseRevision}
   */
  void becomeOnlyMember(long term, long raiseRevision) throws IOException {
    var identity = new WalIdentity(clusterId(), id());
    try (var wal = Wal.open(disk, files.wal(), identity, WalConfig.DEFAULT)) {
      var change =
          MemberChange.newBuilder()
              .setRecovery(Recovery.newBuilder().setMemberId(id()).setRaiseRevision(raiseRevision));
      OfflineChange.append(wal, term, content.configuration, id(), change);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      log.close();
    } finally {
      locks.close();
    }
  }

  /** Keeps the member from being started meanwhile. */
  private static final class Locks implements AutoCloseable {
    private final MemberDirectory files;
    private final List<DataDirectoryLock> held = new ArrayList<>();

    Locks(MemberDirectory files) {
      this.files = files;
    }

    void take(Disk disk) throws IOException {
      held.add(DataDirectoryLock.take(disk, files.home()));
      if (!files.holdsLog()) {
        held.add(DataDirectoryLock.take(disk, files.wal()));
      }
    }

    @Override
    public void close() throws IOException {
      for (var lock : held) {
        lock.close();
      }
    }
  }
}
