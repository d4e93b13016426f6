package dev.keelson.server.api.service;

import dev.keelson.server.maintenance.space.SpaceReclaimer;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.storage.mvcc.HashOutcome;
import dev.keelson.storage.mvcc.StoreStats;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Looks at the current store, which stays open meanwhile. */
public record LiveStoreInsight(LiveStore store, SpaceReclaimer reclaimer) implements StoreInsight {
  @Override
  public void defragment(Consumer<SpaceReclaimer.Result> done) {
    reclaimer.defragment(done);
  }

  @Override
  public StoreStats stats() {
    try (var held = store.hold()) {
      return held.store().stats();
    }
  }

  @Override
  public HashOutcome hashAt(long revision, BooleanSupplier wanted) {
    try (var held = store.hold()) {
      return held.store().hashAt(revision, wanted);
    }
  }
}
