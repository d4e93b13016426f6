package dev.keelson.client.matrix;

/** A row of the fault matrix. It is created before the snapshot that a restore returns to. */
public interface Subject {
  /** Runs between the snapshot and the fault. */
  void start() throws Exception;

  /** Checks what must be noticed while callbacks are still blocked. */
  default void checkNoticed() {}

  /** Checks that the object agrees with the store and still works, and closes it. */
  void check() throws Exception;

  /** Creates a row. */
  @FunctionalInterface
  interface Factory {
    Subject create(Scene scene) throws Exception;
  }

  /** The check of a row. */
  @FunctionalInterface
  interface Action {
    void run() throws Exception;
  }

  /** The part of a row that follows the snapshot. */
  @FunctionalInterface
  interface Start {
    /** Returns the check. */
    Action start() throws Exception;
  }

  static Subject subject(Start start) {
    return subject(start, () -> {});
  }

  static Subject subject(Start start, Runnable noticed) {
    return new Subject() {
      private Action check = () -> {};

      @Override
      public void start() throws Exception {
        check = start.start();
      }

      @Override
      public void checkNoticed() {
        noticed.run();
      }

      @Override
      public void check() throws Exception {
        check.run();
      }
    };
  }
}
