package dev.keelson.cli.distribution;

import static dev.keelson.cli.distribution.TrainingCertificates.AUTHORITY;
import static dev.keelson.cli.distribution.TrainingCertificates.MEMBER;

import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The AOT cache of the client commands (JEP 514), created by {@link CommandTraining} against a
 * member in another process. The JVM loads all classes of a cache when it starts, and those of a
 * member would delay each command.
 */
final class CommandCache {
  static final String FILE = "command.aot";
  static final String CLASS_PATH = "command-class-path";
  private static final String HOST = "127.0.0.1";

  private final Path home;

  CommandCache(Path home) {
    this.home = home;
  }

  /** Creates the cache; false if the training run failed, whose output has the reason. */
  boolean make() throws IOException, InterruptedException {
    return AotCache.make(home, FILE, this::train);
  }

  /** The output of the training run. */
  static Path log(Path home) {
    return home.resolveSibling("command-aot.log");
  }

  private boolean train(Path scratch, Path cache) throws IOException, InterruptedException {
    Path keys = scratch.resolve("tls");
    var certificates = program(TrainingCertificates.class.getName(), keys.toString(), HOST);
    if (!AotCache.succeeds(AotCache.start(certificates, log(home)))) {
      return false;
    }
    try (var plain = ReservedPort.any();
        var secure = ReservedPort.any();
        var peer = ReservedPort.any()) {
      return train(scratch, cache, plain.endpoint(), secure.endpoint(), peer.url());
    }
  }

  private boolean train(Path scratch, Path cache, String endpoint, String secure, String peerUrl)
      throws IOException, InterruptedException {
    Path keys = scratch.resolve("tls");
    Process member =
        AotCache.start(member(scratch, endpoint, secure, peerUrl), scratch.resolve("member.log"));
    try {
      var command = new ArrayList<>(AotCache.java(home, "command.jvm"));
      command.add("-XX:AOTCacheOutput=" + cache);
      command.addAll(
          List.of(
              "-cp",
              AotCache.classPath(home, CLASS_PATH),
              CommandTraining.class.getName(),
              endpoint,
              secure,
              keys.toString()));
      Process training = AotCache.start(command, log(home));
      // Each command would wait for a member that has ended.
      var _ = member.onExit().thenRun(training::destroyForcibly);
      return AotCache.succeeds(training);
    } finally {
      member.destroyForcibly().waitFor();
    }
  }

  /** A program that has all jars. */
  private List<String> program(String... mainAndArguments) throws IOException {
    var command = new ArrayList<>(AotCache.java(home, "member.jvm"));
    command.addAll(List.of("-cp", AotCache.classPath(home, AotCache.CLASS_PATH)));
    command.addAll(List.of(mainAndArguments));
    return command;
  }

  /** It serves with TLS at a second port. */
  private List<String> member(Path scratch, String endpoint, String secure, String peerUrl)
      throws IOException {
    Path keys = scratch.resolve("tls");
    var command = program("dev.keelson.cli.Main", "server");
    command.add("--stop-with-stdin"); // so that it ends with this process, even if that is killed
    command.add("--name=training");
    command.add("--data-dir=" + scratch.resolve("data"));
    command.add("--listen-client-urls=http://" + endpoint + ",https://" + secure);
    command.add("--cert-file=" + TrainingCertificates.certificate(keys, MEMBER));
    command.add("--key-file=" + TrainingCertificates.key(keys, MEMBER));
    command.add("--trusted-ca-file=" + TrainingCertificates.certificate(keys, AUTHORITY));
    command.add("--advertise-client-urls=http://" + endpoint);
    command.add("--listen-peer-urls=" + peerUrl);
    command.add("--initial-advertise-peer-urls=" + peerUrl);
    command.add("--initial-cluster=training=" + peerUrl);
    return command;
  }
}
