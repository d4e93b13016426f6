package dev.keelson.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaHomesTest {
  @TempDir Path jdks;

  @Test
  void skipsOlderAndIncompleteInstallations() throws IOException {
    Path old = install("a", "17.0.9");
    install("b", "1.8.0_392");
    Files.delete(install("c", "25").resolve("bin/java"));
    Path wanted = install("d/Contents/Home", "21.0.2");

    assertThat(find(Map.of("JAVA_HOME", old.toString()))).isEqualTo(wanted);
  }

  @Test
  void environmentTakesPrecedenceOverDirectories() throws IOException {
    install("a", "21");
    Path wanted = install("b", "25");

    assertThat(find(Map.of("KEELSON_JAVA_HOME", wanted.toString()))).isEqualTo(wanted);
    assertThat(find(Map.of("JAVA_HOME_25_X64", wanted.toString()))).isEqualTo(wanted);
    assertThat(find(Map.of("PATH", wanted + "/bin")).normalize()).isEqualTo(wanted);
  }

  @Test
  void unsuitableChoiceIsNotReplaced() throws IOException {
    Path old = install("a", "17");
    install("b", "21");

    assertThatThrownBy(() -> find(Map.of("KEELSON_JAVA_HOME", old.toString())))
        .hasMessage("KEELSON_JAVA_HOME=%s is not an installation of Java 21 or later", old);
  }

  @Test
  void missingJdkNamesTheLocationsAndTheRemedy() throws IOException {
    install("a", "17");

    assertThatThrownBy(() -> find(Map.of()))
        .isInstanceOf(EmbeddedException.class)
        .hasMessageContainingAll("Java 21 or later", jdks.toString(), "set KEELSON_JAVA_HOME");
  }

  private Path find(Map<String, String> environment) {
    return new JavaHomes(environment, List.of(jdks.resolve("missing"), jdks)).find();
  }

  private Path install(String name, String version) throws IOException {
    Path home = jdks.resolve(name);
    Path java = Files.createFile(Files.createDirectories(home.resolve("bin")).resolve("java"));
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home;
  }
}
