package dev.keelson.server.admin;

import static java.util.Objects.requireNonNullElse;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.admin.StoredMember.Stage;
import dev.keelson.server.bootstrap.MemberEvents;
import dev.keelson.server.bootstrap.StartupObserver;
import dev.keelson.server.bootstrap.StartupPlan.Create;
import dev.keelson.server.bootstrap.StartupPlan.CreateStore;
import dev.keelson.server.bootstrap.StartupPlan.Decision;
import dev.keelson.server.bootstrap.StartupPlan.FinishImport;
import dev.keelson.server.bootstrap.StartupPlan.ForceNewCluster;
import dev.keelson.server.bootstrap.StartupPlan.ImportEtcd;
import dev.keelson.server.bootstrap.StartupPlan.MoveAside;
import dev.keelson.server.bootstrap.StartupPlan.Refuse;
import dev.keelson.server.bootstrap.StartupPlan.Repair;
import dev.keelson.server.bootstrap.StartupPlan.ReplaceStore;
import dev.keelson.server.bootstrap.StartupPlan.Restart;
import dev.keelson.server.bootstrap.StartupPlan.StartRestored;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DataPermissions;
import dev.keelson.server.datadir.DataSummary.WalCheck;
import dev.keelson.server.datadir.DirectoryState.Empty;
import dev.keelson.server.datadir.DirectoryState.Etcd;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.datadir.DirectoryState.Unreadable;
import dev.keelson.server.datadir.DirectoryState.WalState;
import dev.keelson.server.datadir.Exclusion;
import dev.keelson.server.maintenance.diagnosis.Finding;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import dev.keelson.server.support.CloseStack;
import dev.keelson.server.support.ShellCommand;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.wal.StoppedLog;
import dev.keelson.storage.wal.WalException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Explains what the startup planner decides for a data directory, if the member is started with its
 * recorded name and no peer responds. Changes nothing.
 *
 * @param member present if the data is intact and can be compared with its cluster
 */
public record DirectoryExamination(List<Finding> findings, Optional<StoredMember> member) {
  /** No leader writes in the term in which a restored WAL begins. */
  private static final long RESTORE_TERM = 1;

  private static final String REPLACE =
      "Do not delete or edit its files. If another member is intact, start this one, and it repairs"
          + " itself once it reads the corrupt part. Otherwise restore a"
          + " backup, or save the readable keys with `keelson snapshot salvage`.";

  /**
   * Examines a directory.
   *
   * @param dataDir as the user wrote it
   * @throws Disk.DirectoryLockedException if a member runs there
   * @throws AccessDeniedException if this user may not read it
   */
  public static DirectoryExamination of(String dataDir, Optional<Path> walDir)
      throws ConfigException, Disk.DirectoryLockedException, AccessDeniedException {
    if (Files.isRegularFile(Path.of(dataDir))) {
      return finding(
          Level.ACT_NOW,
          dataDir,
          "is not a directory",
          "Pass a member's data directory. To check a snapshot, run `keelson snapshot verify`.");
    }
    var flags = new ArrayList<>(List.of("--data-dir=" + dataDir));
    walDir.ifPresent(path -> flags.add("--wal-dir=" + path));
    var machine = Machine.own(ServerConfig.of(flags.toArray(String[]::new)));
    try (var held = new CloseStack()) {
      var directory = DataDirectory.of(machine.disk(), Path.of(dataDir), walDir);
      for (Path path : List.of(directory.root(), directory.home())) {
        if (Files.exists(path) && !Files.isReadable(path)) {
          throw new AccessDeniedException(path.toString());
        }
      }
      if (directory.inspect() instanceof MemberData data) {
        flags.add("--name=" + data.file().name());
      }
      var context =
          machine.startupContext((unusedUrl, unusedTimeout) -> Optional.empty(), MemberEvents.NONE);
      var observer =
          new StartupObserver(ServerConfig.of(flags.toArray(String[]::new)), context, held);
      return new Explanation(dataDir, walDir, observer).of(observer.decide());
    } catch (Disk.DirectoryLockedException | AccessDeniedException e) {
      throw e;
    } catch (EngineException e) {
      return finding(
          Level.ACT_NOW, dataDir, "cannot use %s: %s".formatted(dataDir, e.getMessage()), REPLACE);
    } catch (IOException | UncheckedIOException | StartException e) {
      return finding(Level.ACT_NOW, dataDir, String.valueOf(e.getMessage()), REPLACE);
    }
  }

  /** Reports data that other users can access. Works while the member runs. */
  public static List<Finding> permissionsOf(String dataDir, Optional<Path> walDir) {
    try {
      var directory = DataDirectory.of(new PosixDisk(), Path.of(dataDir), walDir);
      var exposed = new DataPermissions(directory).exposed();
      if (exposed.isEmpty()) {
        return List.of();
      }
      var chmod = ShellCommand.of("chmod -R o-rwx", exposed.stream().map(Path::toString).toList());
      return List.of(
          new Finding(
              Level.WARNING,
              dataDir,
              "has permissions that give other users access to its data",
              "Run %s, or start the member with this release.".formatted(chmod.inline())));
    } catch (IOException e) {
      return List.of(); // the examination reports a directory that cannot be read
    }
  }

  /** The command that starts a recovery from this directory, to be quoted in advice. */
  public static String recoverCommand(String dataDir, Optional<Path> walDir) {
    return ShellCommand.of("keelson recover", dataDir)
        .with(walDir.stream().map(path -> "--wal-dir=" + path).toList())
        .inline();
  }

  private static DirectoryExamination finding(
      Level level, String dataDir, String problem, String advice) {
    String withoutSubject = problem.replaceFirst("^" + Pattern.quote(dataDir) + " ", "");
    return new DirectoryExamination(
        List.of(new Finding(level, dataDir, withoutSubject, advice)), Optional.empty());
  }

  private record Explanation(String dataDir, Optional<Path> walDir, StartupObserver observer) {
    DirectoryExamination of(Decision decision) throws IOException {
      return switch (decision) {
        case Restart unused -> intact(false);
        case StartRestored unused -> intact(false);
        case ForceNewCluster unused -> intact(false);
        case MoveAside unused -> intact(false);
        case Repair repair -> urgent(repair.cause(), REPLACE);
        case ReplaceStore repair -> urgent(repair.cause(), REPLACE);
        case Refuse refusal -> of(refusal);
        case Create unused when observer.state() instanceof Empty ->
            urgent(
                noMember(),
                "Check the path, and that its volume is mounted. If the data is lost, start the"
                    + " member while a majority of the others is running. If all members have lost"
                    + " their data, move their directories aside and run `keelson snapshot restore`"
                    + " for each.");
        case Create unused -> withoutStore();
        case CreateStore unused -> withoutStore();
        case ImportEtcd() ->
            warning(
                "was not checked: it is an etcd data directory",
                "Keelson imports the data when you start a member on it.");
        case FinishImport() ->
            warning(
                "was not checked: an import from etcd was interrupted",
                "Start the member, which completes the import.");
      };
    }

    private String noMember() {
      return Files.notExists(Path.of(dataDir))
          ? "does not exist"
          : "contains no member data: the file MEMBER is missing";
    }

    private DirectoryExamination withoutStore() {
      return warning(
          "has no store",
          "Start the member. It creates the store, and receives its data from its WAL or its"
              + " peers.");
    }

    private DirectoryExamination withoutWal(MemberData data) {
      String again = ShellCommand.of("keelson doctor", dataDir).with("--wal-dir=WAL_DIR").inline();
      if (data.wal() == WalState.FLAG_MISSING) {
        return warning(
            "was not checked: its WAL is in a separate directory",
            "Run %s with the member's --wal-dir.".formatted(again));
      }
      return urgent(
          "has no WAL in " + observer.directory().wal(),
          ("If the WAL is elsewhere, mount it and run %s. If it is lost, move this"
                  + " directory aside and start the member while a majority of the others is"
                  + " running.%s")
              .formatted(
                  again,
                  data.wal() == WalState.NOT_CREATED
                      ? " If the member has never served, start it again."
                      : ""));
    }

    private DirectoryExamination of(Refuse refusal) throws IOException {
      var exception = refusal.exception();
      if (observer.state() instanceof MemberData data && data.wal() != WalState.PRESENT) {
        return withoutWal(data);
      }
      return switch (refusal.reason()) {
        case REMOVED -> intact(true);
        case EXCLUDED, CANNOT_REJOIN_YET ->
            observer.data().orElseThrow().summary().wal() instanceof WalCheck.Unreadable
                ? urgent(
                    "has a store and a WAL from different IDs of its member",
                    adviceFor(Exclusion.State.REPLACED))
                : intact(false);
        case CORRUPT, READ_ERROR, CANNOT_REPAIR_YET, DIVERGED, UNUSABLE_DATA ->
            urgent(
                recoveryError()
                    .map(Throwable.class::cast)
                    .orElse(requireNonNullElse(exception.getCause(), exception))
                    .getMessage(),
                isRebuildable()
                    ? "Start the member with its initial flags, and it rebuilds the store from its"
                        + " WAL. If it refuses: "
                        + REPLACE
                    : REPLACE);
        default ->
            urgent(
                observer.state() instanceof MemberData
                        || observer.state() instanceof Etcd
                        || observer.state() instanceof Unreadable
                    ? "cannot be started"
                    : noMember(),
                "A start exits with code %d: %s."
                    .formatted(refusal.reason().exitCode(), exception.getMessage()));
      };
    }

    /** Whether a start rebuilds the store depends on the flags, which are not known here. */
    private boolean isRebuildable() throws IOException {
      var directory = observer.directory();
      return observer.data().map(data -> data.summary().wal()).orElse(null)
              instanceof WalCheck.Continues
          && directory.disk().list(directory.store()).isEmpty();
    }

    private Optional<IOException> recoveryError() {
      return observer.state() instanceof MemberData data
          ? data.recoveryError(observer.directory())
              .or(() -> observer.data().flatMap(stored -> stored.summary().recoveryError()))
          : Optional.empty();
    }

    private DirectoryExamination intact(boolean isRemoved) throws IOException {
      var data = (MemberData) observer.state();
      // The first release did not record its WAL, so a start cannot always tell that it is lost.
      if (data.wal() != WalState.PRESENT) {
        return withoutWal(data);
      }
      var corruption = observer.verifyStore();
      if (corruption.isPresent()) {
        return urgent(corruption.get().getMessage(), REPLACE);
      }
      var stored = observer.data().orElseThrow();
      var latest = stored.latest();
      var exclusion = data.membership().exclusion().filter(unused -> !latest.endsWithRecovery());
      if (exclusion.isPresent() && exclusion.get().state() != Exclusion.State.REMOVED) {
        return of(exclusion.get());
      }
      var identity = data.file().identity();
      var last = stored.last();
      boolean wasRestored = ServerIdentity.isRestored(identity.clusterId(), identity.incarnation());
      var stage = wasRestored && last.term() == RESTORE_TERM ? Stage.RESTORED : Stage.MEMBER;
      if (isRemoved || exclusion.isPresent() || latest.members().isRemoved(identity.memberId())) {
        stage = Stage.REMOVED;
      } else if (data.membership().isRejoining() && last.index() == 0) {
        stage = Stage.REJOINING;
      }
      var peers =
          latest.members().members().stream()
              .filter(peer -> peer.id() != identity.memberId())
              .map(peer -> new StoredMember.Peer(peer.peerUrls(), peer.clientUrls()))
              .toList();
      var member =
          new StoredMember(
              dataDir,
              data.file().name(),
              identity.clusterId(),
              identity.memberId(),
              latest.revision(),
              stage,
              wasRestored,
              peers);
      var found = new ArrayList<Finding>();
      stored.log().flatMap(StoppedLog::damage).ifPresent(cause -> found.add(oldWalRecord(cause)));
      if (exclusion.filter(Exclusion::isRemovalByRecovery).isPresent()) {
        found.add(
            new Finding(
                Level.ACT_NOW,
                dataDir,
                "may hold acknowledged writes that a forced recovery has lost",
                "Keep a copy, and compare it with the recovered member by `keelson recover`."));
      }
      found.addAll(formerData());
      return new DirectoryExamination(found, Optional.of(member));
    }

    private Finding oldWalRecord(WalException cause) {
      return new Finding(
          Level.WARNING,
          dataDir,
          "has a corrupt WAL record that its store already contains: " + cause.getMessage(),
          "Check the disk. The member drops the record when it starts.");
    }

    private List<Finding> formerData() throws IOException {
      var directory = observer.directory();
      var aside = new ArrayList<String>();
      var volumes = new ArrayList<String>();
      for (Path copy : directory.movedAside()) {
        aside.add(directory.root().relativize(copy).toString());
        // Releases up to 0.3.0 moved these aside with the data.
        DataDirectory.linksAndMounts(directory.disk(), copy)
            .forEach(v -> volumes.add(v.toString()));
      }
      if (!volumes.isEmpty()) {
        return List.of(
            new Finding(
                Level.WARNING,
                dataDir,
                "has a link or a mount point in its former data: " + String.join(", ", volumes),
                "The current files are not on that volume, and mounting it at its old path would"
                    + " hide them. While the member is stopped, move the former files off the"
                    + " volume and the current files onto it. Then move the link or the mount back"
                    + " to its old path."));
      }
      return aside.isEmpty()
          ? List.of()
          : List.of(
              new Finding(
                  Level.NOTE,
                  dataDir,
                  "holds data from before the member was replaced: " + String.join(", ", aside),
                  "Delete it when you no longer need it."));
    }

    /**
     * Some reasons continue with a remedy, which fits better than the general one of their state.
     */
    private DirectoryExamination of(Exclusion exclusion) {
      var parts = exclusion.reason().split("\\. (?=To )", 2);
      return urgent(
          "cannot rejoin its cluster with this data: " + parts[0],
          parts.length > 1 ? parts[1] + "." : adviceFor(exclusion.state()));
    }

    private String adviceFor(Exclusion.State state) {
      if (state == Exclusion.State.ONLY_COPY) {
        return ("Keep this directory. Save a snapshot of the other members if their newer"
                + " writes matter, stop all members, and run %s.")
            .formatted(recoverCommand(dataDir, walDir));
      }
      String advice = state.advice();
      // Whether a start heals also depends on the member's flags, which are not known here.
      return advice.substring(0, 1).toUpperCase(Locale.ROOT)
          + advice.substring(1)
          + (state.heals() ? ". If it exits with code 72, move this directory aside first." : ".");
    }

    private DirectoryExamination urgent(@Nullable String problem, String advice) {
      return finding(Level.ACT_NOW, dataDir, String.valueOf(problem), advice);
    }

    private DirectoryExamination warning(String problem, String advice) {
      return finding(Level.WARNING, dataDir, problem, advice);
    }
  }
}
