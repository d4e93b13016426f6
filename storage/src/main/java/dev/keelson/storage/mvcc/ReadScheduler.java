package dev.keelson.storage.mvcc;

import java.util.List;

/** Runs independent reads of the engine, perhaps on several threads. */
@FunctionalInterface
public interface ReadScheduler {
  ReadScheduler SEQUENTIAL = reads -> reads.forEach(Runnable::run);

  /** Returns, or throws the failure of a read, once none of them is running. */
  void runAll(List<Runnable> reads);
}
