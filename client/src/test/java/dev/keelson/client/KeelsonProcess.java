package dev.keelson.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.member.testing.TestProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Members in another JVM, if the tests' own is too old for them. */
public final class KeelsonProcess implements StoreUnderTest {
  private static final String NEEDS = "JAVA_VERSION=\"25";

  private final TestProcess process;
  private final List<String> endpoints;
  private int answers;

  private KeelsonProcess(TestProcess process) {
    this.process = process;
    this.endpoints = List.of(answer().split(",", -1));
  }

  static KeelsonProcess running(int members) {
    try {
      var command =
          List.of(
              java().resolve("bin/java").toString(),
              "-Xmx512m",
              "-XX:TieredStopAtLevel=1", // it lives for seconds
              "--enable-native-access=ALL-UNNAMED",
              "-cp",
              System.getProperty("java.class.path"),
              KeelsonProcess.class.getName(),
              Integer.toString(members));
      Path logs = Files.createDirectories(Path.of("target/processes"));
      var process =
          new TestProcess(command, Map.of(), Files.createTempFile(logs, "members", ".log"));
      process.start();
      return new KeelsonProcess(process);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The build has found a JDK in one of these places. */
  public static Path java() throws IOException {
    var named = Stream.of("KEELSON_JAVA_HOME", "JAVA_HOME").map(System::getenv);
    var places =
        Stream.of(
            Path.of(System.getProperty("java.home")).toRealPath().getParent(),
            Path.of("/usr/lib/jvm"),
            Path.of("/opt/java"),
            Path.of("/opt"),
            Path.of(System.getProperty("user.home"), ".sdkman/candidates/java"));
    return Stream.concat(
            named.filter(Objects::nonNull).map(Path::of),
            places.filter(Files::isDirectory).flatMap(KeelsonProcess::within))
        .filter(KeelsonProcess::fits)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no JDK 25 for the members"));
  }

  private static Stream<Path> within(Path place) {
    try (Stream<Path> homes = Files.list(place)) {
      return homes.toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean fits(Path home) {
    Path release = home.resolve("release");
    try {
      return Files.exists(release) && Files.readString(release).contains(NEEDS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public List<String> endpoints() {
    return endpoints;
  }

  @Override
  public void stop(int member) {
    order("stop " + member);
  }

  @Override
  public void start(int member) {
    order("start " + member);
  }

  private void order(String what) {
    process.tell(what);
    String answer = answer();
    if (!answer.equals(what)) {
      throw new IllegalStateException(what + ": " + answer);
    }
  }

  /** Waits for the next answer, which has a number to tell it from the others and from the log. */
  private String answer() {
    String prefix = prefix(answers++);
    return process.awaitLine(prefix).substring(prefix.length());
  }

  private static String prefix(int answer) {
    return "answer " + answer + ": ";
  }

  @Override
  public void close() {
    process.close();
  }

  /**
   * Runs the members and follows the commands on standard input, line by line. Ends with that, even
   * if the tests are killed.
   */
  public static void main(String[] arguments) throws IOException {
    try (var store = KeelsonStore.running(Integer.parseInt(arguments[0]));
        var orders = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      int answers = 0;
      System.out.println(prefix(answers++) + String.join(",", store.endpoints()));
      for (String order = orders.readLine(); order != null; order = orders.readLine()) {
        String[] words = order.split(" ", -1);
        int member = Integer.parseInt(words[1]);
        if (words[0].equals("stop")) {
          store.stop(member);
        } else {
          store.start(member);
        }
        System.out.println(prefix(answers++) + order);
      }
    }
    System.exit(0);
  }
}
