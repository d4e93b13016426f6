package dev.keelson.cli.doctor;

import dev.keelson.cli.ctl.Session;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.limits.ProcessLimits;
import dev.keelson.server.admin.DirectoryExamination;
import dev.keelson.server.admin.StoredMember;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.maintenance.diagnosis.Allowance;
import dev.keelson.server.maintenance.diagnosis.Finding;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import dev.keelson.server.maintenance.diagnosis.Probe;
import dev.keelson.server.maintenance.space.DiskWatch;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Checks whether stopped members could start on their data directories. Changes nothing. */
final class DirectoryCheck {
  private static final double LITTLE_SPACE = 0.05;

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
      DirectoryDiagnosis.of(stored, walDir, intact, probePeers(stored)).ifPresent(found::add);
    }
    return found.stream().sorted(Comparator.comparing(Finding::level).reversed()).toList();
  }

  private List<Probe> probePeers(StoredMember stored) {
    return hasEndpoints
        ? EndpointProbe.ofCluster(session.settings().endpoints(), 0, session)
        : EndpointProbe.ofCluster(
            stored.peers().stream().flatMap(peer -> peer.clientUrls().stream()).toList(),
            stored.clusterId(),
            session);
  }

  private void find(Level level, String dataDir, String problem, String advice) {
    found.add(new Finding(level, dataDir, problem, advice));
  }

  private void read(String dataDir, Optional<Path> walDir) {
    found.addAll(DirectoryExamination.permissionsOf(dataDir, walDir));
    try {
      var examined = DirectoryExamination.of(dataDir, walDir);
      found.addAll(examined.findings());
      checkSpace(dataDir);
      walDir.map(Path::toString).ifPresent(this::checkSpace);
      if (examined.member().isPresent()) {
        intact.add(examined.member().get());
        found.addAll(allowance(ServerConfig.of()).check(dataDir, "belongs to a member that "));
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
    }
  }

  /** The JVM of this command has the heap of a member, and the limits of whoever calls it. */
  private static Allowance allowance(ServerConfig config) {
    var limits = ProcessLimits.ofThisProcess();
    return new Allowance(
        (double) config.resources().memoryBytes(Runtime.getRuntime().maxMemory()),
        (double) limits.memoryBytes().orElse(Long.MAX_VALUE),
        limits.processors().orElse(Double.POSITIVE_INFINITY));
  }

  private void checkSpace(String directory) {
    var place = Path.of(directory).toFile();
    long usable = place.getUsableSpace();
    long reserve = DiskWatch.reserveBytes(place.getTotalSpace());
    if (usable < reserve || usable < place.getTotalSpace() * LITTLE_SPACE) {
      // Only a warning: the data is intact, and the member may be able to start.
      find(
          Level.WARNING,
          directory,
          "is on a disk that is nearly full: %d MiB are free, and a member's reserve is %d MiB"
              .formatted(usable >> 20, reserve >> 20),
          "Free disk space before you start the member.");
    }
  }
}
