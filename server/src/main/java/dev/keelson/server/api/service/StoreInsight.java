package dev.keelson.server.api.service;

import dev.keelson.server.maintenance.space.SpaceReclaimer;
import dev.keelson.storage.mvcc.HashOutcome;
import dev.keelson.storage.mvcc.StoreStats;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** What can be said about the store as a whole. May take long; thread-safe. */
public interface StoreInsight {
  StoreStats stats();

  /**
   * The hash of everything up to a revision (C13).
   *
   * @param revision 0 for the latest
   * @param wanted asked again and again, whether to go on
   */
  HashOutcome hashAt(long revision, BooleanSupplier wanted);

  /** See {@link SpaceReclaimer#defragment}. */
  void defragment(Consumer<SpaceReclaimer.Result> done);
}
