package dev.keelson.cli.service;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes this process look like etcd's to scripts, service managers and monitors. It has etcd's
 * name, and after an orderly stop it is terminated by the signal that stopped it. The JVM would
 * exit with 128 plus the signal's number, which systemd counts as a failure.
 */
public final class EtcdProcess {
  // POSIX fixes these numbers.
  private static final int SIGHUP = 1;
  private static final int SIGINT = 2;
  private static final int SIGTERM = 15;

  private static final int SIGNAL_EXIT_BASE = 128;

  private final AtomicInteger received = new AtomicInteger();

  private EtcdProcess() {}

  /** Renames the process and installs its signal handlers. */
  public static EtcdProcess begin() {
    rename();
    var process = new EtcdProcess();
    process.stopOn("TERM", SIGTERM);
    process.stopOn("INT", SIGINT);
    handle("HUP", () -> process.stop(SIGHUP)); // stays ignored under nohup
    // Go ignores SIGUSR1, and it would kill the JVM. The native program writes a heap dump.
    if (System.getProperty("keelson.native.program") == null) {
      handle("USR1", () -> {});
    }
    return process;
  }

  /** Sets the name that {@code ps -C} and {@code pgrep -x} match. */
  private static void rename() {
    try {
      Files.writeString(Path.of("/proc/self/comm"), "etcd", StandardOpenOption.WRITE);
    } catch (IOException e) {
      // Only Linux has this file, and the member works without the name.
    }
  }

  /**
   * A shell starts background jobs with SIGINT ignored. Go overrides that, and the JVM does not.
   */
  private void stopOn(String name, int signal) {
    if (!handle(name, () -> stop(signal))) {
      restoreDefault(signal, false);
      handle(name, () -> stop(signal));
    }
  }

  /** Runs the shutdown hooks. A signal cannot terminate PID 1, so etcd exits with 0 there. */
  private void stop(int signal) {
    if (received.compareAndSet(0, signal)) {
      System.exit(isInit() ? 0 : SIGNAL_EXIT_BASE + signal);
    }
  }

  private static boolean isInit() {
    return ProcessHandle.current().pid() == 1;
  }

  /** Terminates the process by the signal that stopped it; returns if there was none. */
  public void endBySignal() {
    if (received.get() != 0 && !isInit()) {
      restoreDefault(received.get(), true);
    }
  }

  @SuppressWarnings("IllegalCatch") // a method handle declares it
  private static void restoreDefault(int signal, boolean raise) {
    try {
      var _ =
          (MemorySegment)
              NotifySocket.function("signal", ADDRESS, JAVA_INT, ADDRESS)
                  .invokeExact(signal, MemorySegment.NULL);
      if (raise) {
        var _ = (int) NotifySocket.function("raise", JAVA_INT, JAVA_INT).invokeExact(signal);
      }
    } catch (Throwable e) {
      throw new IllegalStateException("unexpected failure of a native call", e);
    }
  }

  /**
   * Installs a handler. Uses reflection, because the compiler's warning about {@code
   * sun.misc.Signal} cannot be suppressed.
   *
   * @return false if the signal was ignored before, which the JVM leaves so for SIGHUP, SIGINT and
   *     SIGTERM
   */
  private static boolean handle(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> type = Class.forName("sun.misc.SignalHandler");
      Object handler =
          Proxy.newProxyInstance(
              EtcdProcess.class.getClassLoader(),
              new Class<?>[] {type},
              (_, method, arguments) -> {
                if (!method.getName().equals("handle")) {
                  return method.invoke(action, arguments);
                }
                action.run();
                return null;
              });
      Object former =
          signal
              .getMethod("handle", signal, type)
              .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
      return !type.getField("SIG_IGN").get(null).equals(former);
    } catch (ReflectiveOperationException e) {
      return true; // with -Xrs the JVM handles no signals
    }
  }
}
