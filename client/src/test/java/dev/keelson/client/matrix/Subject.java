package dev.keelson.client.matrix;

/** A row of the fault matrix. It is created before the snapshot that a restore returns to. */
interface Subject {
  /** Runs between the snapshot and the fault. */
  void start() throws Exception;

  /** Checks what must be noticed while callbacks are still blocked. */
  default void checkNoticed() {}

  /** Checks that the object agrees with the store and still works, and closes it. */
  void check() throws Exception;
}
