package dev.keelson.cli.pod;

import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.client.ClusterMember;
import dev.keelson.client.KeelsonException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;

/** {@code keelson reconcile}: the hooks and the test of the Helm chart. */
public final class ReconcileCommand implements CtlCommand {
  private static final Flag PEER_URL =
      Flag.text("peer-url", "", "the peer URL of every pod, with {} in place of the ordinal");
  private static final Flag SETTINGS =
      Flag.text("settings", "", "the requested settings, as lines of name=value");
  private static final Flag APPLIED =
      Flag.text("applied", "", "the file with the pods' current settings, if it exists");
  private static final Flag WAIT = Flag.duration("wait", "1m", "how long to retry");
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final int STATUS_PORT = 2381;

  /** An upgrade that keeps the size may be the repair of a cluster that is down. */
  private static final Duration WAIT_AT_SAME_SIZE = Duration.ofSeconds(15);

  private static final String NO_PASSWORD =
      "authentication is enabled, but the values have no root password. Keep the auth.rbac values,"
          + " or run `keelson auth disable --user=root` first";
  private static final Map<String, String> EXPLANATIONS =
      Map.of(
          EtcdError.USER_EMPTY.message(),
          NO_PASSWORD,
          EtcdError.AUTH_FAILED.message(),
          "the password from auth.rbac is not the password of root. Upgrade with the correct one");

  @FunctionalInterface
  private interface Attempt {
    void run(ClusterAdmin admin) throws CtlException;
  }

  /**
   * The variables of this process, without certificates that do not exist. The upgrade that follows
   * the hook may create them, so a missing file counts as a cluster that cannot be reached.
   */
  public static Map<String, String> environment() {
    var variables = new HashMap<>(System.getenv());
    for (String name : List.of("ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY")) {
      variables.computeIfPresent(name, (_, file) -> Files.exists(Path.of(file)) ? file : null);
    }
    return variables;
  }

  @Override
  public String name() {
    return "reconcile";
  }

  @Override
  public String synopsis() {
    return "before|after|check";
  }

  @Override
  public String summary() {
    return "adjust or check the members of a StatefulSet, for the Helm chart";
  }

  @Override
  public List<Flag> flags() {
    return List.of(PEER_URL, SETTINGS, APPLIED, WAIT);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String phase = String.join(" ", arguments.words());
    String template = arguments.text(PEER_URL.name());
    if (!List.of("before", "after", "check").contains(phase) || !template.contains("{}")) {
      throw CtlException.badArgs(
          "reconcile requires one of before, after and check, and a --peer-url that contains {}");
    }
    try {
      var wanted = PodSettings.parse(arguments.text(SETTINGS.name()).lines().toList());
      var run = new Run(session, new Pods(template), wanted, arguments.duration(WAIT.name()));
      var applied = Path.of(arguments.text(APPLIED.name()));
      if (!phase.equals("before")) {
        run.verify(phase.equals("after"));
      } else if (Files.isRegularFile(applied)) {
        run.prepare(PodSettings.read(applied));
      } else {
        session.terminal().say("the release is not installed yet");
      }
      return 0;
    } catch (IOException e) {
      throw CtlException.failed("invalid settings: " + e.getMessage());
    }
  }

  private record Run(Session session, Pods pods, PodSettings wanted, Duration limit) {
    /** Runs before the StatefulSet changes. Only a change that could do harm fails. */
    void prepare(PodSettings applied) throws CtlException {
      var gate = new RestoreGate(wanted, applied);
      try {
        boolean startsRestore = false;
        if (wanted.generation() > 0 && !wanted.requestsSameRestore(applied)) {
          var current = gate.isRollback() ? awaitAnyCluster(applied) : currentCluster();
          startsRestore = gate.startsRestore(current.orElse(Cluster.NONE));
          if (startsRestore) {
            checkRestore(current);
          }
        }
        int replicas = gate.replicas(startsRestore);
        if (gate.withdrawsRestore()
            && replicas < applied.replicas()
            && gate.mayShrinkAfterCancelling(askPods(applied))) {
          if (withdraw(gate)) {
            say("Warning: no member is removed, because the cluster has stopped for the restore");
          } else {
            resize(applied, replicas);
          }
          return;
        }
        resize(applied, replicas);
        // Last, so that a refused change leaves the restore running.
        if (gate.withdrawsRestore()) {
          var _ = withdraw(gate);
        }
      } catch (IOException e) {
        // The message may list timelines, one on each line. Helm shows the last line most clearly.
        var lines = String.valueOf(e.getMessage()).lines().toList();
        lines.stream().skip(1).forEach(this::say);
        throw CtlException.failed(
            lines.getFirst().replace("--timeline=ID:", "restore.timeline, from the list above"));
      }
    }

    private void checkRestore(Optional<Cluster> current) throws IOException {
      try {
        say(new RestoreCheck(pods, wanted).run(current));
      } catch (IOException e) {
        throw new IOException("refusing to stop the members for a restore: " + e.getMessage(), e);
      }
    }

    /** Returns true if the applied restore is cancelled, and false if it is or may be complete. */
    private boolean withdraw(RestoreGate gate) throws IOException {
      int generation = gate.applied().generation();
      Duration wait = wanted.generation() > generation ? brief() : limit;
      for (long begun = System.nanoTime(); ; LockSupport.parkNanos(PAUSE.toNanos())) {
        var first = StatusPort.cancel(pods, statusPort(), gate.applied().request());
        if (first instanceof PodState.Waiting waiting
            && waiting.cancelled()
            && waiting.cluster().generation() < generation) {
          say("cancelled restore " + generation);
          return true;
        }
        var current = servingCluster().orElse(first.cluster());
        if (current.generation() >= generation) {
          int replicas = gate.applied().replicas();
          gate.requireAcceptable(
              current, ask(admin -> admin.haveAllJoined(replicas)).orElse(false));
          say("restore %d is complete, and its data stays".formatted(current.generation()));
          return false;
        }
        if (System.nanoTime() - begun >= wait.toNanos()) {
          if (first instanceof PodState.Waiting || current.exists()) {
            throw new IOException(
                "failed to cancel restore %d, because pod 0 has not received it yet. Try again"
                    .formatted(generation));
          }
          say(
              "Warning: pod 0 does not respond, so restore %d may be complete"
                  .formatted(generation));
          return false;
        }
      }
    }

    /** A rollback needs evidence that its restore has run, and pods restart during a restore. */
    private Optional<Cluster> awaitAnyCluster(PodSettings applied) {
      for (long begun = System.nanoTime(); ; LockSupport.parkNanos(PAUSE.toNanos())) {
        var found =
            currentCluster()
                .or(() -> ask(admin -> admin.cluster(false)))
                .or(
                    () ->
                        askPods(applied).stream()
                            .filter(state -> !PodPlan.isFormer(state))
                            .map(PodState::cluster)
                            .max(Comparator.comparingInt(Cluster::generation)))
                .filter(Cluster::exists);
        if (found.isPresent() || System.nanoTime() - begun >= limit.toNanos()) {
          return found;
        }
      }
    }

    private List<PodState> askPods(PodSettings applied) {
      return IntStream.range(0, applied.replicas())
          .mapToObj(ordinal -> StatusPort.ask(pods, ordinal, statusPort()))
          .toList();
    }

    /** Empty if unknown. A restore must be possible while the cluster is down. */
    private Optional<Cluster> currentCluster() {
      return servingCluster()
          .or(
              () ->
                  Optional.of(StatusPort.ask(pods, 0, statusPort()).cluster())
                      .filter(Cluster::exists));
    }

    private Optional<Cluster> servingCluster() {
      return ask(ClusterAdmin::cluster);
    }

    /** Empty if no member responds. */
    private <T> Optional<T> ask(Function<ClusterAdmin, T> question) {
      try (var fresh = session.with(session.settings())) {
        return Optional.of(question.apply(new ClusterAdmin(fresh.client(), pods, this::say)));
      } catch (CtlException | KeelsonException e) {
        return Optional.empty();
      }
    }

    private int statusPort() {
      String port = wanted.text("status-port");
      return port.matches("[0-9]{1,5}") ? Integer.parseInt(port) : STATUS_PORT;
    }

    private Duration brief() {
      return limit.compareTo(WAIT_AT_SAME_SIZE) > 0 ? WAIT_AT_SAME_SIZE : limit;
    }

    private void resize(PodSettings applied, int replicas) throws CtlException {
      Duration wait = replicas == applied.replicas() ? brief() : limit;
      var problem = retry(wait, admin -> changeMembers(admin, replicas));
      if (problem.filter(NO_PASSWORD::equals).isPresent()) {
        // The upgrade would delete the Secret, and then fail.
        throw CtlException.failed(NO_PASSWORD);
      }
      if (problem.isPresent() && wanted.replicas() < applied.replicas()) {
        throw CtlException.failed(
            ("refusing to scale from %d to %d pods, because the cluster could lose its quorum:"
                    + " failed to remove the other members first: %s")
                .formatted(applied.replicas(), wanted.replicas(), problem.get()));
      }
      problem.ifPresent(line -> say("Warning: failed to update the members: " + line));
    }

    private void changeMembers(ClusterAdmin admin, int replicas) throws CtlException {
      if (!admin.cluster().exists()) {
        throw CtlException.failed("the cluster was not created at " + pods.peerUrl(0));
      }
      for (ClusterMember member : admin.surplus(replicas)) {
        if (!member.learner()) {
          requireServing();
        }
        admin.remove(member);
      }
      admin.addMissing(replicas);
    }

    /** Never changes members, so a job that outlives its upgrade cannot undo the next one. */
    void verify(boolean mayEnableAuth) throws CtlException, IOException {
      var password = ClusterAdmin.rootPassword();
      var problem = retry(limit, admin -> verifyOnce(admin, password, mayEnableAuth));
      if (problem.isPresent()) {
        throw CtlException.failed(
            "the cluster does not match the chart's values: "
                + problem.get()
                + ". If pod 0 waits or restarts, `kubectl logs` has the reason;"
                + " add --previous after a restart");
      }
      say("the cluster has %d voting members, and all of them serve".formatted(wanted.replicas()));
    }

    private void verifyOnce(ClusterAdmin admin, Optional<String> password, boolean mayEnableAuth)
        throws CtlException {
      if (admin.cluster().generation() < wanted.generation()) {
        throw CtlException.failed(
            "restore %d has not run; see the log of pod 0".formatted(wanted.generation()));
      }
      if (mayEnableAuth) {
        password.ifPresent(admin::enableAuth);
      }
      if (password.isPresent() && !admin.isAuthEnabled()) {
        throw CtlException.failed("authentication is disabled");
      }
      var members = admin.client().cluster().members();
      long voters = members.stream().filter(member -> !member.learner()).count();
      if (members.size() != wanted.replicas() || voters != wanted.replicas()) {
        throw CtlException.failed(
            "it has %d voters and %d learners, but replicaCount is %d"
                .formatted(voters, members.size() - voters, wanted.replicas()));
      }
      requireServing();
    }

    /** The endpoints are the pods that remain. Only a voter with a quorum serves this read. */
    private void requireServing() throws CtlException {
      for (String endpoint : session.settings().endpoints()) {
        try (var one = session.at(List.of(endpoint))) {
          one.client().cluster().members();
        } catch (KeelsonException e) {
          throw CtlException.failed(endpoint + " does not serve: " + session.line(e));
        }
      }
    }

    /** Returns the last problem if no attempt succeeded in time. */
    private Optional<String> retry(Duration wait, Attempt attempt) {
      long begun = System.nanoTime();
      String previous = "";
      while (true) {
        String problem;
        // A new client each time: a restore replaces the cluster, and its tokens.
        try (var fresh = session.with(session.settings())) {
          attempt.run(new ClusterAdmin(fresh.client(), pods, this::say));
          return Optional.empty();
        } catch (CtlException e) {
          problem = e.line();
        } catch (KeelsonException e) {
          problem = session.line(e);
          problem = EXPLANATIONS.getOrDefault(problem, problem);
        }
        if (System.nanoTime() - begun >= wait.toNanos()) {
          return Optional.of(problem);
        }
        if (!problem.equals(previous)) {
          say("retrying: " + problem);
          previous = problem;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }

    private void say(String line) {
      session.terminal().say(line);
    }
  }
}
