package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The set-up on a machine without a JDK 25, against a local HTTP server. */
@Tag("full")
class JdkDownloadTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));

  /** Hides the JDKs of this machine. Its PATH has no apt-get, so nothing is installed. */
  private static final String SET_UP =
      """
      set -euo pipefail
      fail() { echo "$1" >&2; exit 1; }
      . "$0/machine.sh"
      installed_javas() { :; }
      uname() { echo Test cpu; }
      require "$@" jdk
      "$(find_jdk25)/bin/javac"
      """;

  private static final String TOOLS = "bash mkdir mktemp mv rm tar gzip sha256sum shasum flock";

  @TempDir private Path scratch;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Map<String, String> environment = new HashMap<>();
  private volatile CompletableFuture<Boolean> mayRespond = CompletableFuture.completedFuture(true);
  private HttpServer server;
  private Path scripts;
  private Path bin;
  private Path cache;
  private byte[] archive;

  @BeforeEach
  void prepareMachine() throws IOException, InterruptedException {
    scripts = Files.createDirectories(scratch.resolve("a tree/tools/build"));
    for (String script : List.of("machine.sh", "jdk.sh")) {
      Files.copy(ROOT.resolve("tools/build").resolve(script), scripts.resolve(script));
    }
    bin = Files.createDirectory(scratch.resolve("bin"));
    for (String tool : TOOLS.split(" ", -1)) {
      var _ = provide(tool);
    }
    assumeTrue(provide("curl") || provide("wget"), "needs curl or wget");
    environment.put("HOME", scratch.resolve("a home").toString());
    cache = scratch.toRealPath().resolve("a home/.cache/keelson/jdks");

    var _ = FakeJdk.create(scratch.resolve("jdk-25"));
    try (var tar =
        KeelsonProcess.start(scratch, Map.of(), List.of("tar", "-czf", "jdk.tar.gz", "jdk-25"))) {
      assertThat(tar.awaitExit()).isZero();
    }
    archive = Files.readAllBytes(scratch.resolve("jdk.tar.gz"));
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    var _ = server.createContext("/", this::respond);
    server.start();
    pin("good");
  }

  @AfterEach
  void stopServer() {
    mayRespond.complete(true);
    if (server != null) {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource({"curl", "wget"})
  void downloadsOnceAndThenUsesTheCache(String client) throws IOException {
    Files.deleteIfExists(bin.resolve("curl"));
    Files.deleteIfExists(bin.resolve("wget"));
    assumeTrue(provide(client), "needs " + client);

    assertThat(setUp(0)).contains("Downloading a JDK 25", cache + "/jdk-");
    assertThat(setUp(0, "--no-install")).startsWith(cache + "/jdk-");
    assertThat(requests).containsExactly("/good/jdk.tar.gz");
    assertThat(cached()).singleElement().asString().startsWith("jdk-");
  }

  @Test
  void aMirrorReplacesThePinnedLocation() throws IOException {
    pin("missing");
    environment.put("KEELSON_JDK_MIRROR", url("good").replace("//", "//user:secret@") + "/");

    assertThat(setUp(0)).doesNotContain("secret");
    assertThat(requests).containsExactly("/good/jdk.tar.gz");
  }

  @ParameterizedTest
  @CsvSource({
    "missing, the download failed",
    "truncated, the download failed",
    "wrong, its SHA-256 is"
  })
  void aFailedDownloadLeavesNothingBehind(String location, String cause) throws IOException {
    pin(location);

    assertThat(setUp(1)).contains(url(location) + "/jdk.tar.gz: " + cause, "KEELSON_JDK_MIRROR");
    assertThat(cached()).isEmpty();
  }

  @Test
  void theNextPinnedJdkIsTriedAfterAFailure() throws IOException {
    pin("missing", "good");

    assertThat(setUp(0)).contains(cache + "/jdk-");
    assertThat(requests).containsExactly("/missing/jdk.tar.gz", "/good/jdk.tar.gz");
  }

  @Test
  void leftoversOfAKilledDownloadAndADamagedJdkAreReplaced() throws IOException {
    assumeTrue(Files.exists(bin.resolve("flock")), "needs flock");
    var _ = setUp(0);
    String jdk = cached().getFirst();
    Files.delete(cache.resolve(jdk).resolve("bin/java"));
    Files.createFile(Files.createDirectory(cache.resolve("download.killed")).resolve("part"));

    assertThat(setUp(0)).contains("Downloading");
    assertThat(cached()).containsExactly(jdk);
  }

  @Test
  void concurrentCommandsShareOneDownload() throws IOException {
    assumeTrue(Files.exists(bin.resolve("flock")), "needs flock");
    mayRespond = new CompletableFuture<>();
    try (var first = start()) {
      var _ = first.awaitLine("Downloading");
      try (var second = start()) {
        var _ = second.awaitLine("Waiting for another JDK download");
        mayRespond.complete(true);
        assertThat(List.of(first.awaitExit(), second.awaitExit())).containsOnly(0);
      }
    }
    assertThat(requests).hasSize(1);
  }

  @Test
  void anUnwritableCacheFallsBackToTheSourceTree() throws IOException {
    environment.put("XDG_CACHE_HOME", Files.createFile(scratch.resolve("file")).toString());
    Path inTree = Files.createFile(scratch.toRealPath().resolve("a tree/.keelson"));
    assertThat(setUp(1)).contains("is not writable. Set XDG_CACHE_HOME");

    Files.delete(inTree);
    assertThat(setUp(0)).contains(inTree + "/jdks/jdk-");
  }

  @Test
  void nothingIsDownloadedWithNoInstallOrWithoutAClient() throws IOException {
    assertThat(setUp(1, "--no-install")).contains("required tools are missing", "a JDK 25");

    Files.deleteIfExists(bin.resolve("curl"));
    Files.deleteIfExists(bin.resolve("wget"));
    assertThat(setUp(1)).contains("curl: apt-get install curl");
    assertThat(requests).isEmpty();
  }

  private void respond(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    requests.add(path);
    var _ = mayRespond.join();
    try (exchange) {
      if (path.startsWith("/missing/")) {
        exchange.sendResponseHeaders(404, -1);
        return;
      }
      exchange.sendResponseHeaders(200, archive.length);
      byte[] body = path.startsWith("/wrong/") ? new byte[archive.length] : archive;
      exchange
          .getResponseBody()
          .write(body, 0, body.length / (path.startsWith("/truncated/") ? 2 : 1));
      exchange.getResponseBody().flush();
    }
  }

  private void pin(String... locations) throws IOException {
    var rows = new ArrayList<String>();
    for (String location : locations) {
      rows.add("Test cpu %s %s/jdk.tar.gz".formatted(sha256(), url(location)));
    }
    Files.write(scripts.resolve("jdks.txt"), rows);
  }

  private String sha256() {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  private String url(String location) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + location;
  }

  /** Links a program of this machine into the PATH of the set-up; false if there is none. */
  private boolean provide(String tool) throws IOException {
    Optional<Path> program =
        Stream.of("/usr/bin", "/bin")
            .map(place -> Path.of(place, tool))
            .filter(Files::exists)
            .findFirst();
    if (program.isPresent()) {
      Files.createSymbolicLink(bin.resolve(tool), program.get());
    }
    return program.isPresent();
  }

  private List<String> cached() throws IOException {
    try (var files = Files.list(cache)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }

  private String setUp(int exitCode, String... options) throws IOException {
    try (var process = start(options)) {
      assertThat(process.awaitExit()).as(process.logText()).isEqualTo(exitCode);
      return process.logText();
    }
  }

  private TestProcess start(String... options) throws IOException {
    var command = new ArrayList<>(List.of("env", "-i", "PATH=" + bin));
    environment.forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(List.of("bash", "-c", SET_UP, scripts.toString()));
    command.addAll(List.of(options));
    return KeelsonProcess.start(scratch, Map.of(), command);
  }
}
