package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.migration.MigrationState.Role;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Protects the new cluster until the cut-over. Keelson becomes a standby and protects itself. etcd
 * cannot, so a thread renews its leases, and it is halted while no migration runs.
 */
final class Target implements AutoCloseable {
  private static final Duration BETWEEN_RENEWALS = Duration.ofMillis(500);

  private final Cluster cluster;
  private final Timing timing;
  private final Retries retries;
  private final boolean canBeStandby;
  private final Cluster writes;
  private final LeaseCare leases;
  private final Thread renewing = new Thread(this::renew, "migrate-leases");
  private boolean isStandby;

  Target(Cluster source, Cluster cluster, Timing timing, Retries retries)
      throws InterruptedException {
    var state = Standby.stateOf(cluster);
    this.cluster = cluster;
    this.timing = timing;
    this.retries = retries;
    this.canBeStandby = state.isPresent();
    this.isStandby = state.filter(one -> one.getRole() == Role.STANDBY).isPresent();
    this.writes = canBeStandby ? new Standby(cluster) : cluster;
    this.leases = new LeaseCare(source, writes, timing, retries);
    renewing.setDaemon(true);
  }

  /** The cluster for the migration's own calls. */
  Cluster writes() {
    return writes;
  }

  LeaseCare leases() {
    return leases;
  }

  boolean isStandby() {
    return isStandby;
  }

  /** Keeps the leases alive from now on. Returns whether this has ended a halt. */
  boolean keepLeases() throws InterruptedException, MigrationException {
    List<AlarmMember> alarms = Halt.alarms(cluster);
    if (alarms.stream().anyMatch(alarm -> !alarm.equals(Halt.ALARM))) {
      throw new MigrationException(
          "the new cluster has active alarms and rejects writes: clear them with "
              + cluster.disarmCommand());
    }
    if (alarms.isEmpty()) {
      var _ = leases.begin();
    } else if (isStandby) {
      Halt.end(cluster);
      var _ = leases.begin();
    } else {
      new Revival(cluster, leases, timing).run();
    }
    if (!isStandby) {
      renewing.start();
    }
    return !alarms.isEmpty();
  }

  /** Makes the cluster a standby if it can be one. It must be known to be a copy of the source. */
  void protect(Cluster source, long revision, Consumer<News> report)
      throws InterruptedException, MigrationException {
    if (!canBeStandby) {
      return;
    }
    var state = Standby.following(source).toBuilder().setLastRevision(revision).build();
    for (String reported = ""; !isStandby; ) {
      try {
        if (!Standby.hasRole(cluster, Role.STANDBY)) {
          leases.renewAll(); // clears the remaining times that the snapshot has recorded
        }
        Standby.setState(cluster, state);
        isStandby = true;
      } catch (CallFailedException e) {
        if (e.reason().contains("this cluster is at revision")) {
          throw Replay.foreign(revision + 1);
        }
        if (!e.isPassing() && !e.reason().contains("needs feature level")) {
          throw e;
        }
        if (!e.reason().equals(reported)) {
          reported = e.reason();
          report.accept(News.warning("waiting for the new cluster: " + reported));
        }
        timing.pause(BETWEEN_RENEWALS);
      }
    }
    renewing.interrupt();
  }

  private void renew() {
    try {
      while (true) {
        try {
          leases.renewDue();
        } catch (CallFailedException e) {
          // The next round comes soon, and each lease has time for many.
        }
        timing.pause(BETWEEN_RENEWALS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the end
    }
  }

  /** Keeps leases from expiring while no migration runs. */
  void pause() throws InterruptedException {
    if (!isStandby) {
      Halt.begin(cluster);
    }
  }

  /**
   * Lets clients write. Every lease restarts with its whole TTL, because its owner may just have
   * renewed it in the old cluster.
   */
  void promote(long revision, boolean forced) throws InterruptedException, MigrationException {
    var _ =
        retries.get(
            () -> {
              if (isStandby) {
                var state = Standby.stateOf(cluster).orElseThrow().toBuilder();
                Standby.setState(
                    cluster,
                    state
                        .setRole(Role.PROMOTED)
                        .setLastRevision(revision)
                        .setForced(forced)
                        .build());
              } else {
                leases.renewAll();
              }
              return revision;
            });
  }

  @Override
  public void close() {
    renewing.interrupt();
  }
}
