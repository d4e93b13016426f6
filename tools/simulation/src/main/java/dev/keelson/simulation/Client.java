package dev.keelson.simulation;

import dev.keelson.storage.mvcc.Change;

/** A client of the simulated cluster that checks every answer. */
interface Client {
  /** Starts the client, which then plans its own next steps. */
  void begin();

  /** Whether it has received everything that it still waits for (WA-fresh). */
  default boolean isUpToDate() {
    return true;
  }

  /** Ends all streams and calls and starts no more (I26). */
  default void leave() {}

  String describe();

  /** Called once for every change, as soon as any member has applied it. */
  default void changed(Change change) {}
}
