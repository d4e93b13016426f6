package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The endpoints, values and input that scripts pass to etcdctl. */
@Timeout(300)
class ScriptInputTest {
  @TempDir private static Path folder;
  private static ModelMember member;

  @BeforeAll
  static void start() throws Exception {
    var authority = CertificateAuthority.create("ca", Instant.now(), Duration.ofDays(1));
    authority.write(new CertificateFiles(folder.resolve("ca.crt"), folder.resolve("ca.key")));
    authority
        .issue(
            CertificateProfile.member("m", List.of("localhost"), Instant.now(), Duration.ofDays(1)))
        .write(new CertificateFiles(folder.resolve("m.crt"), folder.resolve("m.key")));
    member = new ModelMember(folder.resolve("member"));
    member.start(
        "--listen-client-urls=%s,unix://%s/s.sock,unixs://%2$s/localhost:1"
            .formatted(member.endpoint(), folder),
        "--cert-file=" + folder.resolve("m.crt"),
        "--key-file=" + folder.resolve("m.key"));
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  private static Invocation call(String line) {
    var environment = new HashMap<>(Map.of("ETCDCTL_ENDPOINTS", member.endpoint()));
    environment.put("ETCDCTL_COMMAND_TIMEOUT", "2m");
    environment.put("ETCDCTL_DIAL_TIMEOUT", "2m");
    environment.keySet().removeIf(name -> line.contains(flagOf(name)));
    return Run.call(Program.ETCDCTL, List.of(line.split(" ")), environment);
  }

  private static String flagOf(String variable) {
    return variable.replace("ETCDCTL_", "--").replace('_', '-').toLowerCase(Locale.ROOT);
  }

  private static Run run(String line) {
    return Run.of(call(line), "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ":PORT",
        "http://:PORT",
        "0.0.0.0:PORT",
        "[::]:PORT",
        "HTTP://localhost:PORT/v3/kv?x",
        "http://user:secret@localhost:PORT",
        ",localhost:PORT,,",
        "unix://ABSOLUTE/s.sock",
        "unix:ABSOLUTE/s.sock",
        "unix://RELATIVE/s.sock",
        "unix:RELATIVE/s.sock",
        "unix://ABSOLUTE/none/s.sock,unix://ABSOLUTE/s.sock",
        "unixs://ABSOLUTE/localhost:1 --cacert=ABSOLUTE/ca.crt",
        "unix://ABSOLUTE/localhost:1 --cacert=ABSOLUTE/ca.crt"
      })
  void everyEndpointSpellingReachesTheMember(String spelling) {
    String endpoints =
        spelling
            .replace("PORT", member.endpoint().replaceFirst(".*:", ""))
            .replace("ABSOLUTE", folder.toString())
            .replace("RELATIVE", Path.of("").toAbsolutePath().relativize(folder).toString());

    assertThat(run("put k v --endpoints=" + endpoints)).isEqualTo(new Run(0, "OK\n"));
  }

  @Test
  void aMissingSocketIsNamed() {
    Path none = folder.resolve("none");
    assertThat(run("get k --dial-timeout=50ms --endpoints=unix://" + none).said())
        .contains("no member can be reached: " + none + ": ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get none --dial-timeout=0",
        "get none --keepalive-timeout=0",
        "lock l true --ttl=0"
      })
  void zeroMeansTheDefault(String line) {
    assertThat(run(line)).isEqualTo(new Run(0, ""));
  }

  @Test
  void aPasswordIsReadWithoutWaitingForTheEndOfTheInput() throws IOException {
    var out = new ByteArrayOutputStream();
    try (var open = new PipedOutputStream();
        var in = new PipedInputStream(open)) {
      open.write("secret\n".getBytes(StandardCharsets.UTF_8));
      var terminal = new Terminal(in, out, System.err);

      assertThat(Ctl.run(call("user add u --interactive=false"), terminal)).isZero();
    }
    assertThat(out).hasToString("User u created\n");
  }

  @Test
  void aPromptedPasswordMayComeFromAPipe() {
    assertThat(Run.of(call("user add piped"), "pw\npw\n").said()).endsWith("User piped created\n");
    assertThat(Run.of(call("get none --user=piped"), "pw\n")).isEqualTo(new Run(0, "Password: \n"));
  }

  @Test
  void aPasswordThatIsNotUtf8IsRefusedInsteadOfChanged() {
    assertThat(run("user add v:caf" + (char) 0xdce9))
        .isEqualTo(new Run(1, "Error: a name or password is not valid UTF-8\n"));
  }

  @Test
  void aTransactionKeepsBytesThatAreNotUtf8() {
    String input = "\nput \"t\\xff\" caf\u00e9\n\n\n";
    var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.ISO_8859_1));
    var terminal = new Terminal(in, OutputStream.nullOutputStream(), System.err);

    assertThat(Ctl.run(call("txn"), terminal)).isZero();
    assertThat(run("get t --prefix --hex").said()).isEqualTo("\\x74\\xff\n\\x63\\x61\\x66\\xe9\n");
  }

  @Test
  void aFileNameNeedNotBeUtf8() {
    String file = folder + "/caf" + (char) 0xdce9;

    assertThat(run("snapshot save " + file).exitCode()).isZero();
    assertThat(Path.of(URI.create(folder.toUri() + "caf%E9"))).isRegularFile();
    assertThat(run("snapshot status " + file).exitCode()).isZero();
  }

  @Test
  void aFullDiskIsAnError() throws IOException {
    var err = new ByteArrayOutputStream();
    try (var full = Files.newOutputStream(Path.of("/dev/full"))) {
      var terminal = new Terminal(InputStream.nullInputStream(), full, new PrintStream(err, true));

      assertThat(Ctl.run(call("get k -w json"), terminal)).isEqualTo(1);
    }
    assertThat(err.toString(StandardCharsets.UTF_8))
        .startsWith("Error: failed to write to standard output: ");
  }

  @Test
  void lockReportsTheProgramsFailure() {
    assertThat(run("lock l false")).isEqualTo(new Run(1, "Error: exit status 1\n"));
  }
}
