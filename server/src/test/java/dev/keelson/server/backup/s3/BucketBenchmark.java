package dev.keelson.server.backup.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.keelson.server.api.port.TestCertificates;
import dev.keelson.server.backup.BucketContent;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints how long commands take on a day of backups in a slow bucket: {@code ./dev bench-backups}.
 */
@Timeout(1_800)
class BucketBenchmark {
  private static final int CHANGES = 8_639;
  private static final Duration LATENCY = Duration.ofMillis(30);
  private static final int ROUNDS = 3;

  @TempDir private Path folder;

  @Test
  void measure() throws Exception {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    var ca = CertificateAuthority.create("bucket", Instant.now(), Duration.ofDays(1));
    var own =
        ca.issue(
            CertificateProfile.member(
                "s3", List.of("127.0.0.1"), Instant.now(), Duration.ofDays(1)));
    CertificateAuthority.writeBundle(folder.resolve("bucket.pem"), List.of(ca));
    try (var server = new S3Double(new TestCertificates(folder).http(Optional.of(own)))) {
      BucketContent.generate(folder.resolve("files"), CHANGES, 10_000)
          .forEach((name, content) -> server.objects().put("backups/" + name, content));
      var requests = new AtomicInteger();
      server.onRequest =
          _ -> {
            requests.incrementAndGet();
            Uninterruptibles.sleepUninterruptibly(LATENCY);
          };
      for (String command : List.of("status", "restore")) {
        requests.set(0);
        var seconds = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
          seconds[round] = time(server, command);
        }
        Arrays.sort(seconds);
        var _ =
            Files.writeString(
                Path.of("target", "bucket-benchmark-" + command),
                "snapshot %s of %d objects: median %.1f s (%.1f to %.1f), %d requests%n"
                    .formatted(
                        command,
                        server.objects().size(),
                        seconds[ROUNDS / 2],
                        seconds[0],
                        seconds[ROUNDS - 1],
                        requests.get() / ROUNDS));
      }
    }
  }

  private double time(S3Double server, String command) throws IOException, InterruptedException {
    String program =
        System.getProperty("keelson.command", Path.of("../keelson").toAbsolutePath().toString());
    var builder =
        new ProcessBuilder(program, "snapshot", command, "s3://backups")
            .directory(Files.createTempDirectory(folder, command).toFile())
            .redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.matches("(?i)AWS_.*|.*_proxy"));
    builder
        .environment()
        .putAll(
            Map.of(
                "AWS_ENDPOINT_URL_S3",
                server.url(),
                "AWS_ACCESS_KEY_ID",
                "key",
                "AWS_SECRET_ACCESS_KEY",
                "secret",
                "AWS_CA_BUNDLE",
                folder.resolve("bucket.pem").toString()));
    long start = System.nanoTime();
    var process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    assertThat(output).contains(Integer.toString(CHANGES + 1)).doesNotContain("Warning");
    return (System.nanoTime() - start) / 1e9;
  }
}
