package dev.keelson.cli.ctl;

/** Runs an action if Ctrl-C or SIGTERM stops the process while this is open. */
public final class Interruption implements AutoCloseable {
  private final Thread hook;

  private Interruption(Thread hook) {
    this.hook = hook;
  }

  /** The process exits when the action returns. */
  public static Interruption runs(String threadName, Runnable action) {
    var hook = new Thread(action, threadName);
    Runtime.getRuntime().addShutdownHook(hook);
    return new Interruption(hook);
  }

  @Override
  public void close() {
    try {
      boolean _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process is stopping.
    }
  }
}
