package dev.keelson.cli.migrate;

import dev.keelson.api.migration.MigrationState;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.PortProbe;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.SnapshotSaveCommand;
import dev.keelson.cli.migrate.CutOverRecord.Stage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of {@code migrate}: finds out how far the migration is, and continues it. */
final class MigrationRun {
  private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(200);

  private static final Duration STARTUP_RETRY_TIME = Duration.ofMinutes(1);

  private final Arguments arguments;
  private final Session session;
  private final Session destination;
  private final Session fallback;
  private final ClusterCalls source;
  private final ClusterCalls target;
  private final MigrationReport report;
  private final Resumption resumption;
  private final Path snapshot;
  private final Path record;
  private final ProgressRecord progress;
  private final Optional<CutOver.Options> cutOver;

  /**
   * @param fallback the destination with the old cluster's password, which a cut-over copies
   */
  MigrationRun(Arguments arguments, Session session, Session destination, Session fallback)
      throws CtlException {
    this.arguments = arguments;
    this.session = session;
    this.destination = destination;
    this.fallback = fallback;
    this.snapshot = Path.of(arguments.text("snapshot"));
    var scratch = snapshot.toAbsolutePath().resolveSibling("");
    this.source = new ClusterCalls(session, session, "old", scratch);
    this.target = new ClusterCalls(destination, fallback, "new", scratch);
    this.report = new MigrationReport(session);
    this.resumption = new Resumption(source, source, target, report, Timing.REAL);
    this.progress = new ProgressRecord(snapshot);
    this.record = CutOverRecord.fileOf(snapshot);
    var options =
        new CutOver.Options(
            !arguments.isOn("writers-stopped"),
            Optional.<CutOver.Command>of(this::startStopCommand)
                .filter(_ -> arguments.isGiven("stop-command")),
            arguments.duration("stop-timeout"),
            record);
    this.cutOver = Optional.of(options).filter(_ -> arguments.isOn("cut-over"));
  }

  /** Returns the exit code. */
  int run() throws CtlException, MigrationException, InterruptedException {
    if (arguments.isOn("dry-run")) {
      return check();
    }
    try (var _ = lock();
        var metrics = metrics(arguments.text("listen-metrics"))) {
      if (arguments.isOn("release")) {
        resumption.release();
      } else if (arguments.isOn("old-cluster-stopped")) {
        if (startupRetries().get(() -> Standby.hasRole(target, MigrationState.Role.STANDBY))) {
          requireSameService();
        }
        resumption.force(record, progress, arguments.list("ignore-urls"));
        requireServed();
      } else if (awaitRestored() && !completes()) {
        migrate(metrics == null ? report : report.andThen(metrics));
      }
      return 0;
    } catch (IOException e) {
      throw new MigrationException("failed to unlock " + snapshot + ".lock: " + e);
    }
  }

  /** Two runs would write the same revisions, and one could cancel the other's cut-over. */
  private @Nullable FileChannel lock() throws IOException, MigrationException {
    Path file = Path.of(snapshot + ".lock");
    FileChannel channel;
    try {
      channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      return null; // a run that saves no snapshot works in a read-only directory
    }
    try {
      if (channel.tryLock() != null) {
        return channel;
      }
    } catch (OverlappingFileLockException e) {
      // Another thread of this process has the lock.
    } catch (IOException e) {
      return channel; // the file system has no locks
    }
    channel.close();
    throw new MigrationException("another migrate is running with " + snapshot + ": stop it first");
  }

  private static @Nullable MigrationMetrics metrics(String address) throws CtlException {
    try {
      return address.isEmpty() ? null : new MigrationMetrics(address, Timing.REAL);
    } catch (IOException e) {
      throw CtlException.failed("--listen-metrics=" + address + ": " + e.getMessage());
    }
  }

  private int check() throws InterruptedException, CtlException {
    var findings = new ArrayList<>(Checks.run(source, target));
    if (findings.stream().noneMatch(found -> found.level() == Checks.Level.PROBLEM)
        && Migration.missing(source, target).isEmpty()) {
      findings.addAll(service(advertised()).before(false));
    }
    boolean fits = true;
    for (Checks.Finding finding : findings) {
      String level = finding.level().name().toLowerCase(Locale.ROOT);
      report.print(level, level + ": " + finding.text());
      fits &= finding.level() != Checks.Level.PROBLEM;
    }
    return fits ? 0 : CtlException.FAILED;
  }

  private List<String> advertised() throws InterruptedException {
    return Calls.members(source).stream()
        .flatMap(member -> member.getClientURLsList().stream())
        .toList();
  }

  private ServiceCheck service(List<String> advertised) {
    return new ServiceCheck(
        session,
        destination.settings(),
        target,
        advertised,
        arguments.list("ignore-urls"),
        Timing.REAL);
  }

  /** The old cluster may be stopped, so its URLs come from the record. */
  private List<Checks.Finding> checkService(boolean isCutOver)
      throws InterruptedException, MigrationException {
    return startupRetries()
        .get(
            () -> {
              var recorded = progress.read(target).getProgress();
              var check = service(recorded.getClientUrlsList());
              try {
                return isCutOver ? check.after() : check.before(recorded.getMutualTls());
              } catch (CtlException e) {
                throw new MigrationException(e.line());
              }
            });
  }

  private void requireSameService() throws InterruptedException, MigrationException {
    require(checkService(false), "cannot cut over: ");
  }

  private void requireServed() throws InterruptedException, MigrationException {
    require(checkService(true), "the cut-over is complete, but ");
  }

  private void require(List<Checks.Finding> findings, String failure) throws MigrationException {
    var problems = new ArrayList<String>();
    for (var finding : findings) {
      switch (finding.level()) {
        case OK -> report.print("ok", finding.text());
        case NOTE -> report.accept(News.warning(finding.text()));
        case PROBLEM -> problems.add(finding.text());
      }
    }
    if (!problems.isEmpty()) {
      throw new MigrationException(
          failure + String.join("; ", problems) + ". Then run the same command");
    }
  }

  /** Saves the snapshot if the new members need it. Returns false after an interrupt. */
  private boolean awaitRestored() throws CtlException, MigrationException {
    try {
      Optional<String> missing = resumption.unreachable(record);
      if (missing.isEmpty() && startupRetries().get(this::isEmpty)) {
        missing = Migration.missing(source, target);
      }
      if (missing.isEmpty()) {
        return true;
      }
      saveSnapshot(missing.get());
      var reported = new HashSet<String>(); // members are asked in turn
      while (missing.isPresent()) {
        if (reported.add(missing.get())) {
          report.print("waiting", "waiting for the new cluster: " + missing.get());
        }
        Timing.REAL.pause(BETWEEN_ATTEMPTS);
        missing = new Retries(report, Timing.REAL).get(() -> Migration.missing(source, target));
      }
      return true;
    } catch (InterruptedException e) {
      report.print("paused", "stopped before the new members were restored");
      if (cutOver.isPresent()) {
        throw canceled();
      }
      return false;
    }
  }

  /** An empty store can also be migrated, and its old cluster may be stopped by now. */
  private boolean isEmpty() throws InterruptedException, MigrationException {
    return CutOverRecord.read(record, DistinctClusters.idOf(target)).isEmpty()
        && Calls.revision(target) == 1;
  }

  private void saveSnapshot(String missing)
      throws CtlException, MigrationException, InterruptedException {
    if (CutOverRecord.read(record).filter(one -> one.stage() == Stage.DONE).isPresent()) {
      if (Files.exists(snapshot)) {
        throw new MigrationException(
            ("the new cluster is not ready (%s), and %s belongs to a completed migration. To start"
                    + " another migration, delete that file or pass another --snapshot")
                .formatted(missing, snapshot));
      }
      CutOverRecord.delete(record);
    }
    long _ = Calls.revision(source); // fails early if the old cluster is unreachable too
    if (!Files.exists(snapshot)) {
      String member = source.endpoints().getFirst();
      try (var one = session.at(List.of(member))) {
        String _ = SnapshotSaveCommand.save(snapshot, SnapshotSaveCommand.NO_LIMIT, one);
      }
      report.print("saved", "saved " + snapshot + " from " + member);
    }
    report.print(
        "restore",
        "restore the new members from "
            + snapshot
            + " (`keelson snapshot restore`) and start them");
  }

  /** Finishes or confirms an earlier cut-over, if there was one. */
  private boolean completes() throws MigrationException, InterruptedException {
    if (!resumption.completes(record, cutOver)) {
      long _ = Calls.revision(source); // a wrong endpoint fails at once
      if (!startupRetries().get(this::isCompleteByAlarm)) {
        return false;
      }
    }
    long targetId = DistinctClusters.idOf(target);
    // A paused migration of an earlier release looks complete if the clusters are swapped.
    report.print(
        "clusters",
        "old cluster: %s; new cluster: %s"
            .formatted(String.join(",", source.endpoints()), String.join(",", target.endpoints())));
    reportEnd(
        source.endpoints().stream()
            .anyMatch(
                url ->
                    source.probe(url) == PortProbe.OPEN && source.isOtherCluster(url, targetId)));
    return true;
  }

  /** Recognizes and confirms a cut-over by an earlier release, which left no record. */
  private boolean isCompleteByAlarm() throws InterruptedException, MigrationException {
    DistinctClusters.require(source, target);
    boolean halts = cutOver.filter(CutOver.Options::halts).isPresent();
    var earlier = new EarlierCutOver(source, target);
    if (!earlier.isComplete(halts ? OptionalLong.empty() : new CutOverNote(snapshot).revision())) {
      return false;
    }
    earlier.confirm(report, Timing.REAL);
    return true;
  }

  private void migrate(Consumer<News> news)
      throws CtlException, MigrationException, InterruptedException {
    // A migration runs for long, and its endpoints may be pointed elsewhere in that time.
    var retries = startupRetries();
    session.requireCluster(retries.get(() -> DistinctClusters.idOf(source)));
    long targetId = retries.get(() -> DistinctClusters.idOf(target));
    destination.requireCluster(targetId);
    fallback.requireCluster(targetId);
    progress.setMutualTls(service(List.of()).findsMutualTls());
    var interval = arguments.duration("compare-interval");
    try (var migration =
        retries.get(() -> Migration.begin(source, target, news, Timing.REAL, interval))) {
      prepare(migration);
      if (cutOver.isEmpty()) {
        migration.follow();
      } else if (new CutOver(source, source, cutOver.get(), news, Timing.REAL).run(migration)) {
        reportEnd(!cutOver.get().awaitsStop());
      } else {
        throw canceled();
      }
    }
  }

  private void prepare(Migration migration) throws InterruptedException, MigrationException {
    try {
      var _ =
          startupRetries()
              .get(
                  () -> {
                    migration.recordIn(progress);
                    return true;
                  });
      if (cutOver.isPresent()) {
        requireSameService();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the next step pauses the migration
    } catch (MigrationException | CallFailedException e) {
      migration.pauseAfter(e);
      throw e;
    }
  }

  private static MigrationException canceled() {
    return new MigrationException("the cut-over was canceled");
  }

  /** Members that have just started may be slow, or elect a leader. */
  private Retries startupRetries() {
    var retries = new Retries(report, Timing.REAL);
    retries.limitTo(STARTUP_RETRY_TIME);
    return retries;
  }

  private void reportEnd(boolean oldClusterRuns) throws InterruptedException, MigrationException {
    if (oldClusterRuns && cutOver.filter(options -> !options.awaitsStop()).isPresent()) {
      report.accept(
          News.warning(
              "the client addresses were not called: run the same command after you have stopped"
                  + " the old cluster"));
    } else {
      requireServed();
    }
    report.print(
        "end",
        oldClusterRuns
            ? "the old cluster can be stopped"
            : "make sure that the old cluster does not start again");
  }

  private CompletableFuture<Integer> startStopCommand() throws MigrationException {
    try {
      Process shell = session.startShell(arguments.text("stop-command"));
      var exitCode = shell.onExit().thenApply(Process::exitValue);
      var _ =
          exitCode.whenComplete(
              (_, cancelled) -> {
                if (cancelled != null) {
                  kill(shell);
                }
              });
      return exitCode;
    } catch (CtlException e) {
      throw new MigrationException("failed to run --stop-command: " + e.line());
    }
  }

  /** The shell comes first, so that it does not continue with its next command. */
  private static void kill(Process shell) {
    var children = shell.descendants().toList();
    shell.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
