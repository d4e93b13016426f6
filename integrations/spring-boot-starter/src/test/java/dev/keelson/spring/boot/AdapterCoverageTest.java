package dev.keelson.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.spring.integration.KeelsonLockRegistry6;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new adapter needs a row in the fault matrix. */
@Tag("safety")
class AdapterCoverageTest {
  private static final Path SOURCES = Path.of("src/main/java");

  @Test
  void everyClassThatIsCreatedFromAClientHasARow() throws Exception {
    var adapters = new HashSet<Class<?>>();
    try (var files = Files.walk(SOURCES)) {
      for (Path file :
          files.filter(path -> path.toString().matches(".*/[A-Z]\\w*\\.java")).toList()) {
        String name = SOURCES.relativize(file).toString().replace(".java", "").replace('/', '.');
        Class<?> type = Class.forName(name, false, getClass().getClassLoader());
        if (!Modifier.isAbstract(type.getModifiers()) && takesClient(type)) {
          adapters.add(type);
        }
      }
    }
    // It differs from the other registry only in its interfaces, and needs Spring Integration 6.
    adapters.remove(KeelsonLockRegistry6.class);

    assertThat(Adapters.ALL.stream().map(Map.Entry::getKey).collect(Collectors.toSet()))
        .isEqualTo(adapters);
  }

  private static boolean takesClient(Class<?> type) {
    return Stream.of(type.getDeclaredConstructors())
        .anyMatch(constructor -> constructor.toGenericString().matches(".*\\.KeelsonClient\\b.*"));
  }
}
