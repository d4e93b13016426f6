package dev.keelson.cli.doctor;

import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.doctor.StoredMember.Stage;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.limits.ProcessLimits;
import dev.keelson.server.Machine;
import dev.keelson.server.bootstrap.recovery.StoppedMember;
import dev.keelson.server.bootstrap.rejoin.Exclusion;
import dev.keelson.server.bootstrap.rejoin.RejoinNote;
import dev.keelson.server.bootstrap.restore.Tools;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.maintenance.diagnosis.Allowance;
import dev.keelson.server.maintenance.diagnosis.Finding;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import dev.keelson.server.maintenance.diagnosis.Probe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks whether stopped members could start on their data directories. Changes nothing. */
final class DirectoryCheck {
  private static final double LITTLE_SPACE = 0.05;

  /** No leader writes in the term in which a restored log begins. */
  private static final long RESTORE_TERM = 1;

  private final Session session;
  private final boolean hasEndpoints;
  private final List<Finding> found = new ArrayList<>();
  private final List<StoredMember> intact = new ArrayList<>();

  /**
   * For one run.
   *
   * @param hasEndpoints whether the user has named the cluster; otherwise the directory does
   */
  DirectoryCheck(Session session, boolean hasEndpoints) {
    this.session = session;
    this.hasEndpoints = hasEndpoints;
  }

  List<Finding> of(List<String> dataDirs, Optional<Path> walDir) {
    dataDirs.forEach(dataDir -> read(dataDir, walDir));
    for (var stored : intact) {
      DirectoryDiagnosis.of(stored, intact, probePeers(stored)).ifPresent(found::add);
    }
    return found.stream().sorted(Comparator.comparing(Finding::level).reversed()).toList();
  }

  private List<Probe> probePeers(StoredMember stored) {
    return hasEndpoints
        ? EndpointProbe.ofCluster(session.settings().endpoints(), session)
        : EndpointProbe.ofCluster(
            stored.peers().stream().flatMap(peer -> peer.clientUrls().stream()).toList(), session);
  }

  private void find(Level level, String dataDir, String problem, String advice) {
    found.add(new Finding(level, dataDir, problem, advice));
  }

  private void read(String dataDir, Optional<Path> walDir) {
    try {
      var config = ServerConfig.of("--data-dir=" + dataDir);
      var machine = Machine.own(config);
      var tools = new Tools(machine.disk(), machine.engines(), machine.random());
      var files = MemberDirectory.of(tools.disk(), Path.of(dataDir), walDir);
      if (isComplete(dataDir, files, tools.disk(), walDir.isPresent())) {
        read(dataDir, walDir, files, tools);
        checkSpace(dataDir);
        found.addAll(allowance(config).check(dataDir, "belongs to a member that "));
      }
    } catch (ConfigException e) {
      find(Level.ACT_NOW, dataDir, e.line(), "Specify a member's data directory.");
    } catch (Disk.DirectoryLockedException e) {
      find(
          Level.WARNING,
          dataDir,
          "is in use by a running member",
          "Check the running member with `keelson doctor --endpoints=ENDPOINTS`.");
    } catch (AccessDeniedException e) {
      find(
          Level.ACT_NOW,
          dataDir,
          "cannot be checked: no permission for " + e.getFile(),
          "Run doctor as the user that runs the member.");
    } catch (IOException | UncheckedIOException e) {
      find(
          Level.ACT_NOW,
          dataDir,
          String.valueOf(e.getMessage()).replaceFirst("^" + Pattern.quote(dataDir) + " ", ""),
          "Do not delete or edit its files. While a majority of the other members is running, move"
              + " the directory aside and start the member with an empty one.");
    }
  }

  /** Reports what is missing, if anything is. */
  private boolean isComplete(String dataDir, MemberDirectory files, Disk disk, boolean hasWalDir)
      throws IOException {
    for (Path directory : List.of(Path.of(dataDir), files.home())) {
      if (Files.exists(directory) && !Files.isReadable(directory)) {
        throw new AccessDeniedException(directory.toString());
      }
    }
    if (!MemberFile.exists(disk, files.home())) {
      reportNoMember(dataDir, files);
      return false;
    }
    if (disk.exists(files.wal())) {
      return true;
    }
    boolean isElsewhere = !hasWalDir && disk.exists(files.home().resolve("MEMBER.log-elsewhere"));
    String again =
        "`keelson doctor %s --wal-dir=WAL_DIR`".formatted(DirectoryDiagnosis.forShell(dataDir));
    if (isElsewhere) {
      find(
          Level.WARNING,
          dataDir,
          "was not checked: its WAL is in a separate directory",
          "Run %s with the member's --wal-dir.".formatted(again));
    } else {
      find(
          Level.ACT_NOW,
          dataDir,
          "has no WAL in " + files.wal(),
          "If the WAL is elsewhere, mount it and run %s. If it is lost, move this directory aside"
                  .formatted(again)
              + " and start the member while a majority of the others is running.");
    }
    return false;
  }

  private void reportNoMember(String dataDir, MemberDirectory files) {
    if (Files.exists(files.home().resolve("snap").resolve("db"))) {
      find(
          Level.WARNING,
          dataDir,
          "was not checked: it is an etcd data directory",
          "Keelson imports the data when you start a member on it.");
      return;
    }
    find(
        Level.ACT_NOW,
        dataDir,
        "contains no member data: the file MEMBER is missing",
        "Check the path, and that its volume is mounted. If the data is lost, start the member"
            + " while a majority of the others is running. If all members have lost their data,"
            + " move their directories aside and run `keelson snapshot restore` for each.");
  }

  private void read(String dataDir, Optional<Path> walDir, MemberDirectory files, Tools tools)
      throws IOException {
    try (var member = StoppedMember.open(tools, Path.of(dataDir), walDir)) {
      var exclusion = Exclusion.read(tools.disk(), files.home());
      if (exclusion.isPresent() && exclusion.get().state() != Exclusion.State.REMOVED) {
        report(dataDir, exclusion.get());
        return;
      }
      var identity = MemberFile.read(tools.disk(), files.home()).orElseThrow().identity();
      boolean isRejoining = new RejoinNote(tools.disk(), files.home()).read().isPresent();
      var stage = stageOf(member, identity, exclusion.isPresent(), isRejoining);
      intact.add(describe(dataDir, member, identity, stage));
    }
    var aside =
        tools.disk().list(Path.of(dataDir)).stream()
            .filter(name -> name.matches(MemberDirectory.HOME + "\\.(lost|refused)(\\.\\d+)?"))
            .sorted()
            .toList();
    if (!aside.isEmpty()) {
      find(
          Level.NOTE,
          dataDir,
          "holds data from before the member was replaced: " + String.join(", ", aside),
          "Delete it when you no longer need it.");
    }
  }

  /** Some reasons continue with a remedy, which fits better than the general one of their state. */
  private void report(String dataDir, Exclusion exclusion) {
    var parts = exclusion.reason().split("\\. (?=To )", 2);
    find(
        Level.ACT_NOW,
        dataDir,
        "cannot rejoin its cluster with this data: " + parts[0],
        parts.length > 1 ? parts[1] + "." : adviceFor(dataDir, exclusion.state()));
  }

  private static String adviceFor(String dataDir, Exclusion.State state) {
    if (state == Exclusion.State.ONLY_COPY) {
      return "Keep this directory. Save a snapshot of the other members if their newer writes"
          + " matter, stop all members, and run `keelson recover %s`."
              .formatted(DirectoryDiagnosis.forShell(dataDir));
    }
    String advice = state.advice();
    // Whether a start heals also depends on the member's flags, which are not known here.
    return advice.substring(0, 1).toUpperCase(Locale.ROOT)
        + advice.substring(1)
        + (state.heals() ? ". If it exits with code 72, move this directory aside first." : ".");
  }

  private static Stage stageOf(
      StoppedMember member, ServerIdentity identity, boolean isRemoved, boolean isRejoining) {
    if (isRemoved || member.content().members().isRemoved(member.id())) {
      return Stage.REMOVED;
    }
    if (isRejoining && member.last().index() == 0) {
      return Stage.REJOINING;
    }
    return ServerIdentity.isRestored(identity.clusterId(), identity.incarnation())
            && member.last().term() == RESTORE_TERM
        ? Stage.RESTORED
        : Stage.MEMBER;
  }

  private static StoredMember describe(
      String dataDir, StoppedMember member, ServerIdentity identity, Stage stage) {
    var peers =
        member.content().members().members().stream()
            .filter(peer -> peer.id() != member.id())
            .map(peer -> new StoredMember.Peer(peer.peerUrls(), peer.clientUrls()))
            .toList();
    return new StoredMember(
        dataDir,
        member.name(),
        member.clusterId(),
        member.id(),
        member.content().revision(),
        stage,
        ServerIdentity.isRestored(identity.clusterId(), identity.incarnation()),
        peers);
  }

  /** The JVM of this command has the heap of a member, and the limits of whoever calls it. */
  private static Allowance allowance(ServerConfig config) {
    var limits = ProcessLimits.ofThisProcess();
    return new Allowance(
        (double) config.resources().memoryBytes(Runtime.getRuntime().maxMemory()),
        (double) limits.memoryBytes().orElse(Long.MAX_VALUE),
        limits.processors().orElse(Double.POSITIVE_INFINITY));
  }

  private void checkSpace(String dataDir) {
    var place = Path.of(dataDir).toFile();
    if (place.getUsableSpace() < place.getTotalSpace() * LITTLE_SPACE) {
      find(
          Level.WARNING,
          dataDir,
          "is on a disk that is nearly full",
          "Free disk space before you start the member.");
    }
  }
}
