package dev.keelson.cli.migrate;

import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Destination;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.Interruption;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Format;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * {@code migrate}: moves a cluster to other members while clients go on, from etcd to Keelson or
 * back.
 */
public final class MigrateCommand implements CtlCommand {

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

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
            Flag.on(
                "release", "let a cluster that became a standby by mistake accept writes again"),
            Flag.list("ignore-urls", "", "URLs that the address checks of a cut-over skip"),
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
    if (arguments.duration("compare-interval").isNegative()) {
      throw CtlException.badArgs("--compare-interval must not be negative");
    }
    if (!arguments.duration("stop-timeout").isPositive()) {
      throw CtlException.badArgs("--stop-timeout must be positive");
    }
    if (arguments.isGiven("stop-command") && arguments.text("stop-command").isBlank()) {
      throw CtlException.badArgs("--stop-command is empty");
    }
    if (arguments.isOn("release") && (arguments.isOn("cut-over") || arguments.isOn("dry-run"))) {
      throw CtlException.badArgs("--release cannot be combined with --cut-over or --dry-run");
    }
    var endpoints = Arrays.stream(newCluster.split(",", -1)).toList();
    var destination =
        Destination.session(endpoints, arguments, session, session.settings().login());
    try (var _ =
            Interruption.runs(Thread.currentThread()::interrupt, session.terminal(), STOP_TIMEOUT);
        destination;
        var fallback = destination.withPasswordOf(session)) {
      int exitCode = new MigrationRun(arguments, session, destination, fallback).run();
      // The job is done, or it was to follow until a signal arrives.
      session.terminal().keepExitCode();
      return exitCode;
    } catch (MigrationException | CallFailedException e) {
      throw CtlException.failed(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }
}
