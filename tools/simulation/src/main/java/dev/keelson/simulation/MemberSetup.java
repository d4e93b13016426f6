package dev.keelson.simulation;

import dev.keelson.raft.RaftConfig;
import dev.keelson.server.MemberTuning;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.config.ServerConfig.Resources;
import dev.keelson.server.state.watch.WatchLimits;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.wal.WalConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The flags and limits of the members of one run.
 *
 * @param flags of every member; they override the settings
 */
record MemberSetup(Settings settings, List<String> flags, Optional<ServerConfig.Backup> backup) {
  static final String TOKEN = "simulation";

  private static final long SECOND = 1_000_000_000;

  private static final long SCRUB_BYTES_PER_SECOND = 256 << 10;

  ServerConfig config(int number, String url, String... born) {
    var sizes = settings.sizes();
    var tasks = settings.tasks();
    var flags =
        new ArrayList<>(
            List.of(
                "--name=m" + number,
                "--data-dir=/data",
                "--initial-cluster-token=" + TOKEN,
                "--listen-peer-urls=http://0.0.0.0:2380",
                "--initial-advertise-peer-urls=" + url,
                "--listen-client-urls=http://127.0.0.1:2379",
                "--advertise-client-urls=http://127.0.0.1:2379",
                "--heartbeat-interval=100",
                "--election-timeout=1000",
                "--max-learners=3",
                "--rejoin=false",
                "--bcrypt-cost=4",
                "--snapshot-count=" + sizes.snapshotCount(),
                "--snapshot-catchup-entries=" + sizes.catchupEntries()));
    if (settings.load().quotaBytes() > 0) {
      flags.add("--quota-backend-bytes=" + settings.load().quotaBytes());
    }
    if (settings.load().leasesAreRecorded()) {
      flags.add("--lease-checkpoint-interval=1s");
    }
    flags.addAll(this.flags);
    flags.addAll(List.of(born));
    try {
      var config = ServerConfig.of(flags.toArray(String[]::new));
      return new ServerConfig(
          config.identity(),
          config.listeners(),
          config.initialCluster(),
          config.membership(),
          config.timing(),
          config.limits(),
          config.connections(),
          tasks.retentionNanos() > 0
              ? new ServerConfig.AutoCompaction.Periodic(tasks.retentionNanos())
              : config.autoCompaction(),
          config.auth(),
          config.http(),
          config.security(),
          new Resources(
              sizes.segmentBytes(),
              sizes.walTailBytes(),
              0,
              0,
              0,
              0,
              new ServerConfig.Scrub(tasks.scrubSeconds() * SECOND, SCRUB_BYTES_PER_SECOND),
              backup),
          config.log(),
          config.warnings(),
          config.metrics(),
          config.tracing());
    } catch (ConfigException e) {
      throw new IllegalStateException("the simulation's own flags", e);
    }
  }

  MemberTuning tuning() {
    var sizes = settings.sizes();
    // 25% of the runs treat a revision of a few changes as too large for memory.
    long spillBytes = sizes.compactionBatch() % 4 != 3 ? 4L << 20 : sizes.scanChanges() % 2 * 500L;
    return new MemberTuning(
        new MvccConfig(sizes.compactionBatch(), 2, 1L << 20, 64L << 10, spillBytes, 2, false),
        WalConfig.DEFAULT.withAllocationBytes(sizes.allocationBytes()),
        new WatchLimits(
            1_000,
            1L << 20,
            sizes.watchStreamDeliveries(),
            1L << 20,
            8L << 20,
            1L << 20,
            sizes.scanRevisions(),
            1L << 20,
            1L << 20,
            sizes.scanChanges(),
            4L << 10,
            spillBytes),
        1L << 16,
        5 * SECOND,
        1L << 20,
        RaftConfig.MAX_WAITING_BYTES,
        QuotaRecount.STEP_KEYS);
  }
}
