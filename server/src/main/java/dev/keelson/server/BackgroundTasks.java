package dev.keelson.server;

import dev.keelson.server.cluster.version.DowngradeNotice;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.maintenance.compaction.AutoCompactor;
import dev.keelson.server.maintenance.scrub.Scrub;
import dev.keelson.server.maintenance.space.DiskWatch;
import dev.keelson.server.maintenance.space.SpaceReclaimer;
import dev.keelson.server.replication.ClusterVersionUpdater;
import dev.keelson.server.replication.QuotaCountProposer;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.transport.NettyPeerTransport;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.server.support.CloseStack;

/** Wires the periodic maintenance of a running member. */
record BackgroundTasks(
    ServerConfig config, Machine machine, MemberCore core, MemberFailure failure) {
  private static final String DISK = "keelson-disk";
  private static final String SCRUB = "keelson-scrub";

  /** Starts all tasks except the scrub. */
  void start(NettyPeerTransport transport, CloseStack closeStack) {
    watchDisk(closeStack);
    closeStack.add(core.reclaimer());
    core.reclaimer()
        .start(
            machine.workers().worker(SpaceReclaimer.WORKER),
            cause -> failure.memberFailed(SpaceReclaimer.WORKER, cause));
    closeStack.add(
        AutoCompactor.start(
            config.autoCompaction(),
            core.replica(),
            () -> core.store().current().revision(),
            machine.clock(),
            cause -> failure.memberFailed("keelson-autocompact", cause),
            machine.workers()));
    agreeOnVersion(transport, closeStack);
    closeStack.add(
        QuotaCountProposer.start(
            core.store().quotas(),
            QuotaRegister.STEP_KEYS,
            core.replica(),
            failure,
            machine.workers()));
  }

  /** Creates the scrub, which starts once the member serves. */
  Scrub scrub() {
    var setting = config.resources().scrub();
    return new Scrub(
        core.store(),
        core::auditLog,
        new Scrub.Pace(setting.intervalNanos(), setting.bytesPerSecond()),
        machine.clock(),
        machine.random(),
        cause -> failure.memberFailed(SCRUB, cause),
        machine.workers().worker(SCRUB));
  }

  private void watchDisk(CloseStack closeStack) {
    var watch =
        new DiskWatch(
            machine.space(),
            core.space(),
            cause -> failure.memberFailed(DISK, cause),
            machine.workers().worker(DISK));
    closeStack.add(watch);
    watch.start();
  }

  private void agreeOnVersion(NettyPeerTransport transport, CloseStack closeStack) {
    var agreement =
        new ClusterVersionUpdater(
            core.identity().memberId(),
            core.store().members()::table,
            DowngradeNotice.logging(
                core.store().version()::current, machine.disk(), config.identity().dataDir()),
            new ClusterVersionUpdater.Support(transport::spokenBy, core::usableCapabilities),
            core.replica(),
            failure,
            machine.workers().worker(ClusterVersionUpdater.WORKER));
    closeStack.add(agreement);
    agreement.start();
  }
}
