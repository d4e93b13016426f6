package dev.keelson.tls;

import static dev.keelson.tls.ChainCase.OK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the verdicts of Keelson's handshakes on random chains with those of Go's. */
@Tag("full")
@Tag("safety")
class GoDifferentialTest {
  /** The version that etcd 3.7 is built with. Older ones differ, for example in constraints. */
  private static final int MIN_GO_VERSION = 26;

  @TempDir private Path directory;
  private final List<String> differences = new ArrayList<>();
  private int accepted;
  private int compared;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void keelsonAcceptsAndRejectsTheSameChainsAsGo() throws Exception {
    var go = findGo();
    assumeTrue(go.isPresent(), "Go 1." + MIN_GO_VERSION + " or later is not installed");
    long[] seeds = Seeds.of(GoDifferentialTest.class, 80, 1_000).toArray();
    var ordinary =
        new Material(directory)
            .write("ordinary", Material.authority("ordinary").issue(Material.member("127.0.0.1")));

    var oracle = start(go.get());
    try (var questions = oracle.outputWriter(UTF_8);
        var answers = oracle.inputReader(UTF_8)) {
      for (long seed : seeds) {
        var chain = RandomChain.generate(seed);
        chain.write(directory.resolve("case"));
        questions.write("case " + chain.host() + "\n");
        questions.flush();
        String answer = Objects.requireNonNull(answers.readLine(), "the Go program has exited");
        compare(seed, chain, ordinary, answer.split("\t", -1));
      }
    } finally {
      oracle.destroyForcibly();
    }

    System.out.println("GoDifferentialTest: accepted " + accepted + " of " + compared);
    assertThat(differences).isEmpty();
    if (seeds.length >= 80) {
      assertThat(accepted).as("accepted handshakes").isBetween(compared / 20, compared * 4 / 5);
    }
  }

  private void compare(long seed, ChainCase chain, CertificateFiles own, String[] go)
      throws Exception {
    var trusted = directory.resolve("case/ca.crt");
    String protocol = seed % 4 == 0 ? "TLSv1.2" : "TLSv1.3";
    TlsContexts member;
    TlsSockets command;
    try {
      member = TlsContexts.open(Material.settings(own, trusted), List.of());
      command = TlsSockets.open(Optional.of(trusted), Optional.empty(), true);
    } catch (TlsException e) {
      // Like etcd, Keelson rejects a file with a corrupt CA certificate. Go's pool skips it.
      if (!String.valueOf(e.getMessage()).contains("is corrupt")) {
        compare(seed, "CA file", go[0], "failed: " + e.getMessage());
      }
      return;
    }
    compare(seed, "listener", go[0], chain.verdictOfListener(member, protocol));
    compare(seed, "dialler", go[1], chain.verdictOfDialler(member, protocol));
    compare(seed, "command", go[1], chain.verdictOfCommand(command));
  }

  private void compare(long seed, String role, String go, String keelson) {
    compared++;
    accepted += keelson.equals(OK) ? 1 : 0;
    if (go.equals(OK) != keelson.equals(OK)) {
      differences.add("seed %d, %s: Go %s, Keelson %s%n".formatted(seed, role, go, keelson));
      System.out.print(differences.get(differences.size() - 1));
    }
  }

  private Process start(Path go) throws IOException {
    var source = directory.resolve("verdict.go");
    try (var text = Objects.requireNonNull(getClass().getResourceAsStream("/verdict.go"))) {
      Files.copy(text, source);
    }
    var builder = new ProcessBuilder(go.toString(), "run", source.toString(), directory.toString());
    builder.environment().put("GOTOOLCHAIN", "local");
    return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  private static Optional<Path> findGo() throws IOException {
    var path = ("/usr/local/go/bin:" + System.getenv("PATH")).split(":", -1);
    for (var go : Stream.of(path).map(bin -> Path.of(bin, "go")).toList()) {
      if (Files.isExecutable(go)) {
        byte[] output =
            new ProcessBuilder(go.toString(), "version").start().getInputStream().readAllBytes();
        var version = Pattern.compile("go1\\.(\\d+)").matcher(new String(output, UTF_8));
        if (version.find() && Integer.parseInt(version.group(1)) >= MIN_GO_VERSION) {
          return Optional.of(go);
        }
      }
    }
    return Optional.empty();
  }
}
