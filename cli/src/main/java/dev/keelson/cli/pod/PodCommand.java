package dev.keelson.cli.pod;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.net.Hosts;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.admin.PeerMembers;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.support.AddressCache;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code keelson pod}: waits until {@link PodPlan} lets the pod start, then runs its member. */
public final class PodCommand {
  private static final Logger log = LoggerFactory.getLogger(PodCommand.class);
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration ASK = Duration.ofSeconds(2);
  private static final int POLLS_AFTER_FAILURE = 60;
  private static final String HELP =
      """
      Runs one member of a Kubernetes StatefulSet. The Helm chart uses this command.

      Usage: keelson pod --settings=FILE --peer-url=URL --name=POD --listen-metrics-urls=URL [flags]

        --settings=FILE  the chart's size and restore settings; the file may change at any time
        --peer-url=URL   the peer URL of every pod, with {} in place of the ordinal

      Other flags and variables are those of keelson etcd. If ROOT_PASSWORD is set, a new cluster
      starts with the user root and with authentication enabled.

      Example:
        keelson pod --settings=/etc/keelson/settings --peer-url='http://db-{}.db:2380' \\
          --name=db-0 --listen-metrics-urls=http://0.0.0.0:2381
      """;

  private final PodFlags flags;
  private final ServerConfig config;
  private final PodVolume volume;
  private final ToIntFunction<List<String>> command;

  private final String template = System.getenv().getOrDefault("POD_TEMPLATE", "");

  /** Orders a cancellation and the completion of a restore. */
  private final Object volumeLock = new Object();

  private volatile @Nullable StatusPort status;

  private record Ready(int generation, List<String> flags) {}

  private PodCommand(PodFlags flags, ToIntFunction<List<String>> command) throws IOException {
    this.flags = flags;
    this.command = command;
    config = flags.config();
    volume = new PodVolume(new PosixDisk(), config.identity().dataDir(), flags.pods());
  }

  /**
   * Returns the exit code.
   *
   * @param member runs a member with etcd's flags until it stops
   * @param command runs a client command
   */
  public static int run(
      List<String> args, ToIntFunction<List<String>> member, ToIntFunction<List<String>> command) {
    if (args.contains("--help") || args.contains("-h")) {
      System.out.print(HELP);
      return 0;
    }
    AddressCache.shorten();
    try {
      var pod = new PodCommand(PodFlags.parse(args), command);
      var ready = pod.awaitStart();
      ThreadPool.startDaemon("keelson-pod-settings", () -> pod.exitForRestore(ready.generation()));
      return member.applyAsInt(ready.flags());
    } catch (IOException | TlsException | InterruptedException e) {
      System.err.println(Escaped.message("keelson pod: " + e.getMessage()));
      return 1;
    }
  }

  private Ready awaitStart() throws IOException, TlsException, InterruptedException {
    var peers = config.security().peers();
    Optional<TlsContexts> tls =
        peers.isOn() ? Optional.of(TlsContexts.open(peers, List.of())) : Optional.empty();
    var metrics = config.listeners().listenMetricsUrls().getFirst();
    var address = new InetSocketAddress(Hosts.decodeZone(metrics.host()), metrics.port());
    try (var port = new StatusPort(address, flags.pods().peerUrl(flags.ordinal()), this::cancel)) {
      status = port;
      return follow(port, tls, metrics.port());
    }
  }

  private Ready follow(StatusPort port, Optional<TlsContexts> tls, int statusPort)
      throws IOException, InterruptedException {
    var peers = new PeerMembers(tls);
    String logged = "";
    while (true) {
      // Published before asking, so that of two pods at least one sees the other's new state.
      var plan = publish();
      var settings = plan.settings();
      var step = plan.next(askPods(peers, statusPort));
      port.passProbes(step instanceof PodPlan.Step.Wait wait && wait.ready());
      try {
        switch (step) {
          case PodPlan.Step.Start(var members, boolean unlessSuperseded) -> {
            var cluster = plan.own().cluster();
            if (unlessSuperseded) {
              OwnBackups.read(flags.pods(), flags.backupLocation()).requireNotSuperseded(cluster);
            }
            volume.adopt(settings);
            return new Ready(cluster.generation(), flags.member(settings.replicas(), members));
          }
          case PodPlan.Step.Join(var cluster, var members) -> {
            volume.moveDataAside();
            volume.adopt(settings);
            return new Ready(
                cluster.generation(), flags.member(settings.replicas(), Optional.of(members)));
          }
          case PodPlan.Step.Create(var replaced) -> {
            new ClusterCreator(flags, volume, settings, command).stage(replaced);
            commit(settings);
          }
          case PodPlan.Step.Wait(String reason, _) -> {
            if (!reason.equals(logged)) {
              log.info("waiting for {}", reason);
              logged = reason;
            }
            tls.ifPresent(TlsContexts::refresh);
            Thread.sleep(POLL);
          }
        }
      } catch (IOException e) {
        awaitCorrection(settings, e);
      }
    }
  }

  private PodPlan publish() throws IOException {
    synchronized (volumeLock) {
      var settings = PodSettings.read(flags.settings());
      volume.forgetCancellations(settings);
      if (plan(settings).mustPromise()) {
        volume.promise(settings.generation());
      }
      var plan = plan(settings);
      if (flags.ordinal() == 0 && !plan.own().cluster().exists()) {
        volume.noteEmpty(settings.generation());
      }
      requireNonNull(status).publish(plan.state());
      return plan;
    }
  }

  private PodPlan plan(PodSettings settings) throws IOException {
    return new PodPlan(flags.pods(), flags.ordinal(), template, settings, volume.read());
  }

  /** A restore can take longer than the upgrade that requested it. */
  private void commit(PodSettings staged) throws IOException {
    synchronized (volumeLock) {
      if (plan(PodSettings.read(flags.settings())).mayCommit(staged)) {
        volume.commitStaging();
        log.info("created the cluster generation={}", staged.generation());
        var _ = publish();
      } else {
        log.info("discarded the prepared cluster, because the values have changed");
      }
    }
  }

  /** Settings reach a pod up to two minutes after a rollback, so its hook calls the pod first. */
  private void cancel(String request) {
    synchronized (volumeLock) {
      try {
        if (status != null && PodSettings.read(flags.settings()).request().equals(request)) {
          volume.cancel(request);
          var _ = publish();
        }
      } catch (IOException e) {
        log.warn("failed to cancel the restore: {}", e.toString());
      }
    }
  }

  /** After a failure, corrected settings apply at once. Other corrections need a new container. */
  private void awaitCorrection(PodSettings settings, IOException failure)
      throws IOException, InterruptedException {
    String.valueOf(failure.getMessage()).lines().forEach(line -> log.error("{}", line));
    for (int poll = 0; settings.equals(PodSettings.read(flags.settings())); poll++) {
      if (poll == POLLS_AFTER_FAILURE) {
        throw failure;
      }
      Thread.sleep(POLL);
    }
  }

  /** Includes the ordinals beyond the current size, whose pods may still be running. */
  private List<PodState> askPods(PeerMembers peers, int statusPort) {
    Executor threads = task -> ThreadPool.startDaemon("keelson-pod-ask", task);
    var responses =
        IntStream.range(0, Pods.MAX_PODS)
            .mapToObj(i -> CompletableFuture.supplyAsync(() -> ask(i, peers, statusPort), threads))
            .toList();
    return responses.stream().map(CompletableFuture::join).toList();
  }

  private PodState ask(int ordinal, PeerMembers peers, int statusPort) {
    if (ordinal == flags.ordinal()) {
      return new PodState.Unknown();
    }
    var pods = flags.pods();
    return peers
        .query(pods.peerUrl(ordinal), ASK)
        .<PodState>map(table -> new PodState.Running(pods.cluster(table.clusterId()), table))
        .orElseGet(() -> StatusPort.ask(pods, ordinal, statusPort));
  }

  /** A restore needs all members to stop, which a rolling update would never achieve. */
  private void exitForRestore(int running) {
    while (true) {
      try {
        Thread.sleep(POLL);
        int requested = PodSettings.read(flags.settings()).generation();
        if (requested > running) {
          log.info("stopping the member for restore {}", requested);
          System.exit(0);
        }
      } catch (IOException e) {
        log.debug("failed to read {}: {}", flags.settings(), e.toString());
      } catch (InterruptedException e) {
        return;
      }
    }
  }
}
