package dev.keelson.client.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.KeelsonClient;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new recipe or adapter needs a row in the fault matrix. */
@Tag("safety")
class CoverageTest {
  private static final Path SOURCES = Path.of("src/main/java/dev/keelson/client");
  private static final Set<String> WITHOUT_RECIPES = Set.of("client", "observe", "socket");

  @Test
  void everyPublicClassThatIsCreatedFromAClientHasARow() throws Exception {
    var recipes = new HashSet<Class<?>>();
    try (var files = Files.walk(SOURCES)) {
      for (Path file :
          files.filter(path -> path.toString().matches(".*/[A-Z]\\w*\\.java")).toList()) {
        String name = SOURCES.relativize(file).toString().replace(".java", "").replace('/', '.');
        Class<?> type = Class.forName("dev.keelson.client." + name);
        if (!WITHOUT_RECIPES.contains(file.getParent().getFileName().toString())
            && takesClient(type)) {
          recipes.add(type);
        }
      }
    }

    assertThat(Subjects.ALL.stream().map(Map.Entry::getKey).collect(Collectors.toSet()))
        .isEqualTo(recipes);
  }

  private static boolean takesClient(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && Stream.concat(Stream.of(type.getConstructors()), Stream.of(type.getMethods()))
            .anyMatch(member -> List.of(member.getParameterTypes()).contains(KeelsonClient.class));
  }
}
