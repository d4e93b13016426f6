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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
            Flag.duration(
                "compare-interval", "1h", "time between two comparisons of all keys; 0 for none"),
            Flag.text("listen-metrics", "", "HOST:PORT at which to serve /metrics"),
            Flag.on(
                "cut-over",
                "block writes to the old cluster, copy the remaining changes, and switch when the"
                    + " old cluster is stopped"),
            Flag.text(
                "stop-command", "", "with --cut-over: shell command that stops every old member"),
            Flag.duration(
                "stop-timeout",
                "10m",
                "with --cut-over: how long to wait for the old cluster to stop"),
            Flag.on(
                "writers-stopped",
                "with --cut-over: all writers and lock holders are stopped, so do not block writes"
                    + " to the old cluster or wait for it to stop"),
            Flag.on(
                "old-cluster-stopped",
                "with --cut-over: switch although the old cluster cannot be reached; writes that"
                    + " were not copied are lost")));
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
    for (String flag : List.of("stop-command", "stop-timeout", "old-cluster-stopped")) {
      if (arguments.isGiven(flag) && !arguments.isOn("cut-over")) {
        throw CtlException.badArgs("--" + flag + " requires --cut-over");
      }
    }
    if (arguments.duration("compare-interval").isNegative()
        || !arguments.duration("stop-timeout").isPositive()) {
      throw CtlException.badArgs(
          "--compare-interval must not be negative, and --stop-timeout must be positive");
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
      Path snapshot = Path.of(arguments.text("snapshot"));
      Path file = CutOverRecord.fileOf(snapshot);
      var cutOver = cutOverOptions(arguments, session, file);
      var resumption = new Resumption(source, source, target, report, Timing.REAL);
      if (arguments.isOn("old-cluster-stopped")) {
        resumption.force(file);
        return 0;
      }
      var unreachable = resumption.unreachable(file);
      if (unreachable.isEmpty()
          && (resumption.completes(file, cutOver)
              || isCompleteByAlarm(source, target, snapshot, cutOver, report))) {
        // A paused migration of an earlier release looks complete if the clusters are swapped.
        report.print(
            "clusters",
            "old cluster: %s; new cluster: %s"
                .formatted(
                    String.join(",", source.endpoints()), String.join(",", there.endpoints())));
        report.print("end", "the old cluster can be stopped");
        return 0;
      }
      try (var metrics = metrics(arguments.text("listen-metrics"))) {
        try {
          var missing = unreachable.isPresent() ? unreachable : Migration.missing(source, target);
          awaitRestored(snapshot, missing, session, source, target, report);
        } catch (InterruptedException e) {
          report.print("paused", "stopped before the new members were restored");
          return 0;
        }
        // A migration runs for long, and its endpoints may be pointed elsewhere in that time.
        session.requireCluster(DistinctClusters.idOf(source));
        destination.requireCluster(DistinctClusters.idOf(target));
        DistinctClusters.require(source, target);
        Consumer<News> news = metrics == null ? report : report.andThen(metrics);
        var interval = arguments.duration("compare-interval");
        try (var migration = Migration.begin(source, target, news, Timing.REAL, interval)) {
          if (cutOver.isEmpty()) {
            migration.follow();
          } else if (new CutOver(source, source, cutOver.get(), news, Timing.REAL).run(migration)) {
            report.print(
                "end",
                cutOver.get().awaitsStop()
                    ? "the old cluster is stopped: make sure that it does not start again"
                    : "the old cluster can be stopped");
          }
        }
      }
      return 0;
    }
  }

  private static Optional<CutOver.Options> cutOverOptions(
      Arguments arguments, Session session, Path file) {
    String script = arguments.text("stop-command");
    CutOver.Command command =
        () -> {
          try {
            return session.startShell(script).onExit().thenApply(Process::exitValue);
          } catch (CtlException e) {
            throw new MigrationException("failed to run --stop-command: " + e.line());
          }
        };
    var options =
        new CutOver.Options(
            !arguments.isOn("writers-stopped"),
            Optional.of(command).filter(_ -> !script.isBlank()),
            arguments.duration("stop-timeout"),
            file);
    return Optional.of(options).filter(_ -> arguments.isOn("cut-over"));
  }

  private static @Nullable MigrationMetrics metrics(String address) throws CtlException {
    try {
      return address.isEmpty() ? null : new MigrationMetrics(address, Timing.REAL);
    } catch (IOException e) {
      throw CtlException.failed("--listen-metrics=" + address + ": " + e.getMessage());
    }
  }

  /** Recognizes and confirms a cut-over by an earlier release, which left no record. */
  private static boolean isCompleteByAlarm(
      Cluster source,
      Cluster target,
      Path snapshot,
      Optional<CutOver.Options> cutOver,
      MigrationReport report)
      throws InterruptedException, MigrationException {
    if (Migration.missing(source, target).isPresent()) {
      return false;
    }
    DistinctClusters.require(source, target);
    boolean halts = cutOver.filter(CutOver.Options::halts).isPresent();
    var earlier = new EarlierCutOver(source, target);
    if (CutOverRecord.read(CutOverRecord.fileOf(snapshot), DistinctClusters.idOf(target))
            .isPresent()
        || !earlier.isComplete(
            halts ? OptionalLong.empty() : new CutOverNote(snapshot).revision())) {
      return false;
    }
    earlier.confirm(report, Timing.REAL);
    return true;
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
      Path file,
      Optional<String> missingAtFirst,
      Session session,
      Cluster source,
      Cluster target,
      MigrationReport report)
      throws CtlException, InterruptedException {
    Optional<String> missing = missingAtFirst;
    if (missing.isEmpty()) {
      return;
    }
    long _ = Calls.revision(source); // fails early if the old cluster is unreachable too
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
