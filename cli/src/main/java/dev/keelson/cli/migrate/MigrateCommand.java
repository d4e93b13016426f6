package dev.keelson.cli.migrate;

import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Destination;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.Interruption;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Settings;
import dev.keelson.cli.ctl.SnapshotSaveCommand;
import dev.keelson.cli.ctl.print.Format;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * {@code migrate}: moves a cluster to other members while clients go on, from etcd to Keelson or
 * back.
 */
public final class MigrateCommand implements CtlCommand {
  private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(200);
  private static final long ENDS_WITHIN_MILLIS = 20_000;

  @Override
  public String name() {
    return "migrate";
  }

  @Override
  public String synopsis() {
    return "ENDPOINTS   (of the new cluster; --endpoints specifies the old cluster)";
  }

  @Override
  public String summary() {
    return "migrate a running etcd or Keelson cluster to a new cluster";
  }

  @Override
  public List<Flag> flags() {
    return Destination.flags(
        List.of(
            Flag.on("dry-run", "check for problems without changing anything"),
            Flag.text("snapshot", "migrate.db", "snapshot file to restore the new members from"),
            Flag.on(
                "cut-over", "stop writes to the old cluster, copy the remaining changes, and exit"),
            Flag.on(
                "writers-stopped",
                "with --cut-over: all writers are stopped, so do not block writes to the old"
                    + " cluster")));
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String newCluster =
        arguments.onlyWord("migrate takes one argument: the endpoints of the new cluster");
    if (arguments.isOn("writers-stopped") && !arguments.isOn("cut-over")) {
      // Not an error, because released scripts may pass it.
      session.terminal().say("Warning: --writers-stopped has no effect without --cut-over");
    }
    var endpoints = Arrays.stream(newCluster.split(",", -1)).toList();
    var there =
        Destination.settings(endpoints, arguments, session.settings(), session.settings().login());
    try (var _ = Interruption.runs("end", endOf(Thread.currentThread()))) {
      return run(arguments, session, there);
    } catch (MigrationException | CallFailedException e) {
      throw CtlException.failed(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }

  /** A signal ends the command as it would end by itself. */
  private static Runnable endOf(Thread command) {
    return () -> {
      command.interrupt();
      try {
        command.join(ENDS_WITHIN_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    };
  }

  private static int run(Arguments arguments, Session session, Settings there)
      throws CtlException, MigrationException, InterruptedException {
    var report = new MigrationReport(session);
    var source = new ClusterCalls(session);
    try (var destination = session.with(there)) {
      var target = new ClusterCalls(destination);
      if (arguments.isOn("dry-run")) {
        return check(source, target, report);
      }
      try {
        awaitRestored(Path.of(arguments.text("snapshot")), session, source, target, report);
      } catch (InterruptedException e) {
        report.print("paused", "stopped before the new members were restored");
        return 0;
      }
      // A migration runs for long, and its endpoints may be pointed elsewhere in that time.
      session.requireCluster(DistinctClusters.idOf(source));
      destination.requireCluster(DistinctClusters.idOf(target));
      DistinctClusters.require(source, target);
      var note = new CutOverNote(Path.of(arguments.text("snapshot")));
      boolean halts = arguments.isOn("cut-over") && !arguments.isOn("writers-stopped");
      var earlier = new EarlierCutOver(source, target);
      if (earlier.isComplete(halts ? OptionalLong.empty() : note.revision())) {
        earlier.confirm(report, Timing.REAL);
        // A paused migration looks complete if the operator has swapped the clusters.
        report.print(
            "clusters",
            "old cluster: %s; new cluster: %s"
                .formatted(
                    String.join(",", session.settings().endpoints()),
                    String.join(",", there.endpoints())));
        report.print("end", "the old cluster can be stopped");
        return 0;
      }
      var news = halts ? report : note.recording(report);
      try (var migration = Migration.begin(source, target, news, Timing.REAL)) {
        if (!arguments.isOn("cut-over")) {
          migration.follow();
        } else if (migration.cutOver(halts)) {
          report.print("end", "the old cluster can be stopped");
        }
      }
      return 0;
    }
  }

  private static int check(Cluster source, Cluster target, MigrationReport report)
      throws InterruptedException {
    boolean fits = true;
    for (Checks.Finding finding : Checks.run(source, target)) {
      String level = finding.level().name().toLowerCase(Locale.ROOT);
      report.print(level, level + ": " + finding.text());
      fits &= finding.level() != Checks.Level.PROBLEM;
    }
    return fits ? 0 : CtlException.FAILED;
  }

  /** Returns once the new members have what is in the snapshot, which is saved if need be. */
  private static void awaitRestored(
      Path file, Session session, Cluster source, Cluster target, MigrationReport report)
      throws CtlException, InterruptedException {
    Optional<String> missing = Migration.missing(source, target);
    if (missing.isEmpty()) {
      return;
    }
    if (!Files.exists(file)) {
      String member = session.settings().endpoints().getFirst();
      try (var one = session.at(List.of(member))) {
        String _ = SnapshotSaveCommand.save(file, SnapshotSaveCommand.NO_LIMIT, one);
      }
      report.print("saved", "saved " + file + " from " + member);
    }
    report.print(
        "restore", "restore the new members from " + file + " (`snapshot restore`) and start them");
    var told = new HashSet<String>(); // members are asked in turn
    while (missing.isPresent()) {
      if (told.add(missing.get())) {
        report.print("waiting", "waiting for the new cluster: " + missing.get());
      }
      Timing.REAL.pause(BETWEEN_ATTEMPTS);
      missing = Migration.missing(source, target);
    }
  }
}
