package dev.keelson.cli.ctl;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Proxy;
import java.util.List;

/**
 * Handles SIGINT and SIGTERM, on which a JVM otherwise exits with the code 130 or 143. It uses
 * {@code sun.misc.Signal} by reflection, because the compiler's warning cannot be suppressed. With
 * {@code -Xrs} the methods do nothing.
 */
final class Signals {
  private static final String HANDLER = "sun.misc.SignalHandler";
  private static final List<String> NAMES = List.of("INT", "TERM");
  private static final int SIGINT = 2;

  private Signals() {}

  /** Lets the signals kill the process, which shells and systemd distinguish from an exit code. */
  static void terminate() {
    try {
      for (String name : NAMES) {
        var _ = handle(name, Class.forName(HANDLER).getField("SIG_DFL").get(null));
      }
    } catch (ReflectiveOperationException e) {
      // The JVM's own handling remains.
    }
  }

  /** Runs the action on each signal, instead of exiting. */
  static void onStop(Runnable action) {
    try {
      Class<?> type = Class.forName(HANDLER);
      Object handler =
          Proxy.newProxyInstance(
              Signals.class.getClassLoader(),
              new Class<?>[] {type},
              (_, _, _) -> {
                action.run();
                return null;
              });
      var _ = handle("TERM", handler);
      // A script's background jobs ignore SIGINT. Go handles it anyway, but the JVM refuses to.
      if (type.getField("SIG_IGN").get(null).equals(handle("INT", handler))) {
        stopIgnoring(SIGINT);
        var _ = handle("INT", handler);
      }
    } catch (ReflectiveOperationException e) {
      // The JVM's own handling remains.
    }
  }

  /** Returns the previous handler. */
  private static Object handle(String name, Object handler) throws ReflectiveOperationException {
    Class<?> signal = Class.forName("sun.misc.Signal");
    return signal
        .getMethod("handle", signal, Class.forName(HANDLER))
        .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
  }

  @SuppressWarnings({"restricted", "IllegalCatch"}) // a method handle declares Throwable
  private static void stopIgnoring(int number) {
    Linker linker = Linker.nativeLinker();
    MethodHandle signal =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("signal"),
            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG));
    try {
      signal.invokeExact(number, 0L); // SIG_DFL
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }
}
