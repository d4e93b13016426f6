package dev.keelson.server.replication.exhaustive;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/** Calls methods that the production classes do not expose. */
final class Internals {
  private Internals() {}

  static @Nullable Object call(Object target, String name, Object... arguments) {
    var method =
        Stream.of(target.getClass().getDeclaredMethods())
            .filter(each -> each.getName().equals(name))
            .findAny()
            .orElseThrow();
    return ReflectionSupport.invokeMethod(method, target, arguments);
  }
}
