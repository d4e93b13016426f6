package dev.keelson.cli;

import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.logging.LogSetup;
import dev.keelson.cli.service.EtcdProcess;
import dev.keelson.cli.service.Malloc;
import dev.keelson.cli.service.ServiceManager;
import dev.keelson.machine.disk.StoredFiles;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import dev.keelson.server.MemberStop;
import dev.keelson.server.StartException;
import dev.keelson.server.config.HeapShare;
import dev.keelson.server.config.ServerCommand;
import dev.keelson.server.health.RepairCounts;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.maintenance.space.DiskWatch;
import dev.keelson.server.support.AddressCache;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code keelson server}, and {@code etcd}, which reads settings by the rules of that program: runs
 * one member until a signal ends it. Does not load the library for options.
 */
final class MemberCommand {
  /** The exit code after an internal failure. */
  private static final int INTERNAL = 71;

  private static final Duration CLOSED_WITHIN = Duration.ofSeconds(10);

  /** Starts in a row that the cluster has not accepted; after that a supervisor decides. */
  private static final int MAX_STARTS = 8;

  private static final String DISK_FULL =
      "the disk is full. No data is lost. Free disk space, and start the member again";

  private final String name;
  private final String version;

  private final Supplier<Runnable> process;

  /**
   * Creates the command.
   *
   * @param process sets up the process before a member starts, and returns its last action
   */
  private MemberCommand(String name, String version, Supplier<Runnable> process) {
    this.process = process;
    this.name = name;
    this.version = version;
  }

  static int run(List<String> args) {
    return new MemberCommand("keelson server", Version.text(), () -> () -> {})
        .run(ServerCommand.read(args, System.getenv(), ServerCommand.disk()));
  }

  static int runAsEtcd(List<String> args) {
    // Programs of etcd's own that forward calls; as flags they would be unknown.
    if (!args.isEmpty() && List.of("gateway", "grpc-proxy").contains(args.getFirst())) {
      System.err.println("etcd: 'etcd " + args.getFirst() + "' is not available in Keelson");
      return ExitCode.USAGE;
    }
    return new MemberCommand("etcd", Version.ofEtcd(), () -> EtcdProcess.begin()::endBySignal)
        .run(ServerCommand.readAsEtcd(args, System.getenv(), ServerCommand.disk()));
  }

  private int run(ServerCommand command) {
    return switch (command) {
      case ServerCommand.ShowHelp(var text) -> {
        System.out.print(text);
        yield ExitCode.OK;
      }
      case ServerCommand.ShowVersion() -> {
        System.out.println(version);
        yield ExitCode.OK;
      }
      case ServerCommand.Refused(int exitCode, var line) -> refuse(exitCode, line);
      case ServerCommand.Run run -> serve(run);
    };
  }

  private int refuse(int exitCode, String line) {
    System.err.println(name + ": " + Escaped.message(line));
    return exitCode;
  }

  private int serve(ServerCommand.Run run) {
    AddressCache.shorten();
    Runnable lastAction = process.get();
    OptimizingCompiler.yieldToRequests();
    var unwritable = LogSetup.begin(run.config().log());
    if (unwritable.isPresent()) {
      return refuse(ExitCode.FAILED, "--log-outputs: " + unwritable.get() + " cannot be written");
    }
    Logger log = LoggerFactory.getLogger("Member");
    var runtime = Runtime.getRuntime();
    log.info(
        "starting {} heap_mib={} processors={}",
        Version.line(),
        runtime.maxMemory() >> 20,
        runtime.availableProcessors());
    run.warnings().forEach(log::warn);
    HeapShare.ofThisProcess().warning().ifPresent(log::warn);
    EarlierPackage.warning().ifPresent(log::warn);
    // OV-oom: an unexpected error on any thread stops the member.
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, bug) -> {
          log.error("thread died thread={}: exiting", thread.getName(), bug);
          halt(INTERNAL);
        });
    HeapTrim.start();
    Malloc.fitToMemoryLimit();
    var manager = ServiceManager.of(System.getenv());
    var member = new AtomicReference<Runnable>(() -> {});
    // SIGTERM and SIGINT run the hooks: the process exits once the member is closed.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  manager.stopping();
                  close(member.get());
                  lastAction.run();
                },
                "keelson-shutdown"));
    if (run.stopWithStdin()) {
      stopWithStdin();
    }
    try {
      var repairs = RepairCounts.NONE;
      for (int start = 1; ; start++) {
        MemberStop how;
        var machine = Machine.own(run.config());
        log.info("value cache limit_mib={}", machine.tuning().store().cacheBytes() >> 20);
        try (var server = KeelsonServer.start(run.config(), machine, true, repairs)) {
          member.set(() -> leave(server, log));
          manager.started(server);
          how = end(server, log);
          repairs = server.repairs();
          start = server.wasPublished() ? 1 : start;
        }
        if (how instanceof MemberStop.Failed(var _, var cause) && isDiskFull(cause, run)) {
          log.error("exiting: {}", DISK_FULL);
        }
        if (start == MAX_STARTS || !restartHeals(how)) {
          return how.exitCode();
        }
        member.set(() -> {});
        log.info("restarting the member to check and repair its data");
      }
    } catch (StartException e) {
      LogSetup.end(); // the reason is the last line of the log
      return refuse(e.exitCode(), e.getMessage() + (isDiskFull(e, run) ? "; " + DISK_FULL : ""));
    } catch (InterruptedException e) {
      return ExitCode.FAILED;
    }
  }

  private static boolean isDiskFull(Throwable cause, ServerCommand.Run run) {
    var disk = run.config().identity().dataDir().toFile();
    return isDiskFull(cause, disk.getUsableSpace() < DiskWatch.reserveBytes(disk.getTotalSpace()));
  }

  /** The store may not name the cause, because it cannot log that on a full disk. */
  static boolean isDiskFull(Throwable cause, boolean isBelowReserve) {
    boolean isOfStore =
        Stream.iterate(cause, Objects::nonNull, Throwable::getCause)
            .anyMatch(EngineException.class::isInstance);
    return StorageError.of(cause) == StorageError.IO
        && (StoredFiles.namesLackOfSpace(cause) || (isOfStore && isBelowReserve));
  }

  private static boolean restartHeals(MemberStop how) {
    return how instanceof MemberStop.Failed failed
        ? failed.isRepairable()
        : how instanceof MemberStop.Replaced replaced && replaced.restartHeals();
  }

  /**
   * Closes a failed member as far as possible, then exits. A step that hangs, for example on a
   * disk, must not keep the process: it would look alive and keep its ports and locks (DK-stop,
   * OV-oom).
   */
  private static MemberStop end(KeelsonServer server, Logger log) throws InterruptedException {
    var how = server.awaitStop();
    if (how instanceof MemberStop.Failed(var thread, var _) && !server.awaitClosed(CLOSED_WITHIN)) {
      log.error("failed to shut down after a failure in thread {}: exiting immediately", thread);
      halt(how.exitCode());
    }
    return server.awaitTermination();
  }

  /**
   * Reports the failure of a member that a signal was already ending, as the signal's exit code
   * would hide it.
   */
  private static void leave(KeelsonServer server, Logger log) {
    try {
      ThreadPool.startDaemon("keelson-shutdown-watch", () -> warnIfSlow(server, log));
    } catch (RejectedExecutionException e) {
      // The shutdown does not need the warning.
    }
    server.close();
    try {
      int exitCode = server.awaitTermination().exitCode();
      if (exitCode != ExitCode.OK) {
        halt(exitCode);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void warnIfSlow(KeelsonServer server, Logger log) {
    try {
      if (!server.awaitClosed(CLOSED_WITHIN)) {
        log.warn(
            "shutdown has not finished after {} s: check whether the disk responds; SIGKILL loses"
                + " no acknowledged write",
            CLOSED_WITHIN.toSeconds());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void close(Runnable member) {
    try {
      member.run();
    } finally {
      LogSetup.end();
    }
  }

  /** Exits at once, after writing the last log lines. */
  private static void halt(int exitCode) {
    LogSetup.end();
    Runtime.getRuntime().halt(exitCode);
  }

  /**
   * Stops the process when standard input is closed. Begins before the start: a member that replays
   * a long log must not outlive its supervisor.
   */
  private static void stopWithStdin() {
    ThreadPool.startDaemon(
        "keelson-stdin",
        () -> {
          waitForEndOfInput();
          System.exit(ExitCode.OK);
        });
  }

  private static void waitForEndOfInput() {
    try {
      while (System.in.read() >= 0) {
        // The input's content does not matter, only its end.
      }
    } catch (IOException e) {
      // A broken pipe is an end as well.
    }
  }
}
