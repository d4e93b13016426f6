package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificatesCommandTest {
  @TempDir private Path scratch;
  private final ByteArrayOutputStream said = new ByteArrayOutputStream();

  private int run(String... arguments) {
    var out = new PrintStream(said, true, StandardCharsets.UTF_8);
    return CertificatesCommand.run(List.of(arguments), out, out);
  }

  @Test
  void eachMemberAndOneClientGetACertificateThatIsKept() throws IOException {
    Path made = scratch.resolve("made");

    assertThat(run(made.toString(), "m1", "m2=10.0.0.2,m2.example"))
        .as(said.toString(StandardCharsets.UTF_8))
        .isZero();

    assertThat(filesIn(made))
        .containsExactlyInAnyOrder(
            "ca.crt", "ca.key", "m1.crt", "m1.key", "m2.crt", "m2.key", "root.crt", "root.key");
    byte[] first = Files.readAllBytes(made.resolve("m1.crt"));
    assertThat(run(made.toString(), "m1", "m3")).isZero();
    assertThat(made.resolve("m1.crt")).hasBinaryContent(first);
    assertThat(made.resolve("m3.key")).exists();
  }

  @Test
  void existingCertificateThatLacksAHostIsReported() {
    run(scratch.toString(), "m1=10.0.0.1,fd00::1,M1.example");
    run(scratch.toString(), "m1=fd00:0::1,m1.EXAMPLE");
    assertThat(said.toString(StandardCharsets.UTF_8)).doesNotContain("Warning");

    assertThat(run(scratch.toString(), "m1=10.0.0.1,10.0.0.4")).isZero();

    assertThat(said.toString(StandardCharsets.UTF_8))
        .contains("m1.crt, which does not list 10.0.0.4. Delete");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          certs        | expected a directory and at least one member
          certs ../m1  | '../m1' is not a valid member
          certs ca     | 'ca' is not a valid member
          certs m1=a/b | 'm1=a/b' is not a valid member
          --dir m1     | '--dir' is not a directory
          """)
  void whatCannotBeMeantIsOneLineAndMakesNothing(String line, String message) throws IOException {
    String[] words = line.replace("certs", scratch.resolve("certs").toString()).split(" ");

    assertThat(run(words)).isEqualTo(ExitCode.USAGE);

    assertThat(said.toString(StandardCharsets.UTF_8).lines())
        .singleElement()
        .asString()
        .startsWith("keelson certificates: " + message);
    assertThat(scratch).isEmptyDirectory();
  }

  private static List<String> filesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }
}
