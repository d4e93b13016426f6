package dev.keelson.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import com.google.gson.JsonParser;
import dev.keelson.server.config.LogSetting;
import dev.keelson.server.config.LogSetting.Format;
import dev.keelson.server.config.LogSetting.Output;
import dev.keelson.server.config.LogSetting.Rotation;
import dev.keelson.server.config.ServerConfig.LogLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a member is told of its log becomes lines in files. */
@Timeout(60)
class LogSetupTest {
  @TempDir private Path directory;
  private final LoggerContext context = new LoggerContext();

  @BeforeEach
  void startAsAProcessDoes() {
    context.setMDCAdapter(new LogbackMDCAdapter());
    var setup = new LogSetup();
    setup.setContext(context);
    setup.configure(context);
  }

  @Test
  void jsonHasTheFieldsOfEtcdAndThoseOfTheMessage() throws IOException {
    Path file = directory.resolve("m.log");
    begin(Format.JSON, file, Optional.empty());

    var log = context.getLogger("dev.keelson.server.KeelsonServer");
    log.info("serving member={} name={} clients={}", 7L, "a \"b\"\n", List.of("c"));
    log.warn("slow fsync ms={} of {}", 12, "disk");
    log.debug("nobody asked for this");
    log.error("it failed", new IllegalStateException("why"));
    LogSetup.end(context);

    var lines = Files.readAllLines(file).stream().map(JsonParser::parseString).toList();
    assertThat(lines).hasSize(3);
    var first = lines.getFirst().getAsJsonObject();
    assertThat(first.get("ts").getAsString())
        .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z");
    first.remove("ts");
    assertThat(first)
        .isEqualTo(
            JsonParser.parseString(
                """
                {"level": "info", "caller": "KeelsonServer", "msg": "serving",
                 "member": 7, "name": "a \\"b\\"\\n", "clients": "[c]"}
                """));
    var second = lines.get(1).getAsJsonObject();
    assertThat(second.get("msg").getAsString()).isEqualTo("slow fsync ms=12 of disk");
    assertThat(second.get("ms").getAsInt()).isEqualTo(12);
    var third = lines.get(2).getAsJsonObject();
    assertThat(third.get("error").getAsString()).isEqualTo("java.lang.IllegalStateException: why");
    assertThat(third.get("stacktrace").getAsString()).contains("LogSetupTest");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("safety")
  void storedTextCannotForgeOrReorderLines(Format format) throws IOException {
    Path file = directory.resolve("m.log");
    begin(format, file, Optional.empty());
    String text = "x\u001b[31m\nFAKE\u202e\u009b\u2028";

    var failure = new IllegalStateException("outer", new IOException(text));
    context.getLogger("a.Test").warn("added name={}", text, failure);
    LogSetup.end(context);

    assertThat(Files.readString(file))
        .contains("\\nFAKE\\u202e\\u009b\\u2028", "Caused by: ")
        .doesNotContain("\u001b", "\nFAKE", "\u202e", "\u009b", "\u2028")
        .containsPattern(
            format == Format.JSON ? "^\\{" : "^[-\\d]{10}T[:.\\d]{12}Z WARN  Test: added ");
  }

  @Test
  void aFullFileIsPutAsideAndTheOldestOnesAreDeleted() throws IOException {
    Path file = directory.resolve("m.log");
    begin(Format.CONSOLE, file, Optional.of(new Rotation(500, 0, 3, false, true)));

    var log = context.getLogger("Test");
    IntStream.range(0, 100).forEach(i -> log.info("line {}", i));
    LogSetup.end(context);

    List<Path> files;
    try (var list = Files.list(directory)) {
      files =
          list.sorted(
                  Comparator.comparing(LogSetupTest::isActive)
                      .thenComparing(Comparator.naturalOrder()))
              .toList();
    }
    assertThat(files).hasSize(4).last().isEqualTo(file);
    var kept = files.stream().flatMap(LogSetupTest::lines).map(LogSetupTest::number).toList();
    assertThat(kept)
        .isEqualTo(IntStream.range(100 - kept.size(), 100).boxed().toList())
        .hasSizeLessThan(60);
  }

  @Test
  void aFileThatCannotBeWrittenIsToldAndNothingChanges() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "").resolve("m.log");

    assertThat(LogSetup.begin(context, setting(Format.JSON, file, Optional.empty())))
        .contains(file);
    assertThat(context.getLogger("ROOT").getAppender("stderr").isStarted()).isTrue();
  }

  private void begin(Format format, Path file, Optional<Rotation> rotation) {
    assertThat(LogSetup.begin(context, setting(format, file, rotation))).isEmpty();
  }

  private static LogSetting setting(Format format, Path file, Optional<Rotation> rotation) {
    return new LogSetting(
        LogLevel.INFO, format, List.of(new Output.ToFile(file)), rotation, Optional.empty());
  }

  private static boolean isActive(Path file) {
    return file.endsWith("m.log");
  }

  private static Stream<String> lines(Path file) {
    try (var in = Files.newInputStream(file);
        var unpacked = isActive(file) ? in : new GZIPInputStream(in)) {
      return new String(unpacked.readAllBytes(), StandardCharsets.UTF_8).lines();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int number(String line) {
    return Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1));
  }
}
