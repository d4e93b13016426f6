package dev.keelson.machine.work;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Threads that get the time which others leave. Linux ignores the priorities of Java's threads, so
 * a program is started that it follows; nobody waits for that.
 */
public final class LowPriority {
  /** Of 0 to 19. At 19 such a thread would never finish while a member is busy. */
  private static final int NICENESS = 10;

  private LowPriority() {}

  /** Does nothing on a system that cannot do it. */
  public static void ofThisThread() {
    try {
      var thread = KernelThread.current();
      if (thread.isPresent()) {
        of(List.of(thread.get().id()));
      }
    } catch (IOException e) {
      // A system without that program: others wait for this thread.
    }
  }

  /**
   * Of threads of this process, by their ids in /proc.
   *
   * @throws IOException if the system lacks the program, or is at its limit of tasks
   */
  public static void of(List<String> threads) throws IOException {
    var command = new ArrayList<>(List.of("renice", "-n", String.valueOf(NICENESS), "-p"));
    command.addAll(threads);
    try {
      var unused =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (OutOfMemoryError e) {
      throw new IOException("failed to start the JDK's thread that waits for renice", e);
    }
  }

  /** A round whose thread is such a one. */
  public static Round round(Round round) {
    return new ForwardingRound(round) {
      private boolean begun;

      @Override
      public long run() {
        if (!begun) {
          begun = true;
          ofThisThread();
        }
        return super.run();
      }
    };
  }
}
