package dev.keelson.machine.work;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Threads that get the time which others leave. Linux ignores the priorities of Java's threads, so
 * a program is started that it follows; nobody waits for that.
 */
public final class LowPriority {
  /** Of 0 to 19. At 19 such a thread would never finish while a member is busy. */
  private static final int NICENESS = 10;

  private static final Path THIS_THREAD = Path.of("/proc/thread-self");

  private LowPriority() {}

  /** Does nothing on a system that cannot do it. */
  public static void ofThisThread() {
    try {
      of(List.of(String.valueOf(Files.readSymbolicLink(THIS_THREAD).getFileName())));
    } catch (IOException e) {
      // Not Linux, or a system without that program: others wait for this thread.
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

  /**
   * Lets threads that wait for this processor go first; returns at once if there are none. For a
   * thread that also has urgent work, because only root can raise a priority again.
   */
  @SuppressWarnings("ThreadPriorityCheck") // a hint on which no result depends
  public static void letOthersRun() {
    Thread.yield();
  }
}
