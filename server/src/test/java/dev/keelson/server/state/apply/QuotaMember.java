package dev.keelson.server.state.apply;

import dev.keelson.api.command.Command;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.state.apply.QuotaModel.Account;
import dev.keelson.server.state.apply.QuotaModel.Usage;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.server.state.quota.QuotaReport;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StateHash;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The state machine of one member, on a store in memory. */
final class QuotaMember {
  private final SimulatedDisk disk = new SimulatedDisk(1);
  private final MvccConfig config;
  private final int maxCounters;
  private Applier applier;
  private LogPosition last = LogPosition.ZERO;
  MemoryEngine engine;
  MvccStore store;
  VersionRegister version;

  QuotaMember(MvccConfig config, int maxCounters) {
    this.config = config;
    this.maxCounters = maxCounters;
    open();
  }

  private void open() {
    engine = MemoryEngine.open(disk, Path.of("/state"));
    store = MvccStore.open(engine, config);
    version = VersionRegister.load(store);
    applier =
        new Applier(
            store,
            MemberRegister.load(store)
                .orElseGet(() -> MemberRegister.create(store, new MemberTable(1, List.of()))),
            AlarmRegister.load(store),
            StandbyRegister.load(store),
            AuthRegister.load(store),
            version,
            QuotaRegister.load(store, maxCounters),
            new PendingAnswers(1 << 30));
  }

  ApplyResult apply(Command.Builder command) {
    last = new LogPosition(1, last.index() + 1);
    var built = command.build();
    return applier.apply(built.hasQuota() ? FeatureLevel.QUOTAS.mark(built) : built, last, false);
  }

  Optional<StateHash> hash() {
    return store.takeStateHash(last);
  }

  void commit() {
    store.commitBatch(last);
  }

  void restart() {
    commit();
    crashAfterFlush();
  }

  /** Restarts with everything that has reached the engine, which includes spilled changes. */
  void crashAfterFlush() {
    store.flush();
    store.close();
    open();
  }

  List<QuotaStatus> quotas() {
    try (var view = store.openView()) {
      return QuotaReport.of(view.content(), Integer.MAX_VALUE);
    }
  }

  Map<Account, Usage> usage() {
    var usage = new HashMap<Account, Usage>();
    for (var quota : quotas()) {
      for (var prefix : quota.getPrefixesList()) {
        usage.put(
            new Account(quota.getRule().getPattern(), prefix.getPrefix().toStringUtf8()),
            new Usage(prefix.getKeys(), prefix.getBytes()));
      }
    }
    return usage;
  }
}
