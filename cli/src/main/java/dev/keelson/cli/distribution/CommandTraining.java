package dev.keelson.cli.distribution;

import static dev.keelson.cli.distribution.TrainingCertificates.AUTHORITY;
import static dev.keelson.cli.distribution.TrainingCertificates.CLIENT;
import static dev.keelson.cli.distribution.TrainingCertificates.RSA_AUTHORITY;

import dev.keelson.cli.Main;
import dev.keelson.cli.ctl.Program;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs the client commands against a member of another process, so that the JVM records the classes
 * that they need. No class of a member may be loaded here: it would delay the start of every
 * command.
 */
public final class CommandTraining {
  private static final String PATIENCE = "120s";

  private static final String TXN =
      """
      mod("a") > "0"

      put b 2
      get a

      del b

      """;

  /** Each command runs once in each of its formats. */
  private static final List<String> COMMANDS =
      List.of(
          "put a 1 --prev-kv",
          "get a",
          "get --prefix a -w json",
          "get --from-key a -w fields",
          "txn",
          "txn -w json",
          "del a --prev-kv",
          "lease grant 60",
          "lease list",
          "lease timetolive 1",
          "lease keep-alive 1 --once",
          "lease revoke 1",
          "lock l true",
          "member list",
          "member list -w table",
          "member remove 1",
          "status",
          "status -w simple",
          "status -w json",
          "endpoint health",
          "endpoint status -w json",
          "du",
          "du -w json",
          "watch a --rev=1 -- false",
          "get --prefx a");

  /** They use what a connection with TLS takes; the rest is recorded without it. */
  private static final List<String> OVER_TLS = List.of("put a 1", "get a");

  private CommandTraining() {}

  /** The arguments are the member's endpoint, that with TLS, and the directory of certificates. */
  public static void main(String[] args) throws IOException, GeneralSecurityException {
    // One member under two names, to cover the code for several members.
    String port = args[0].substring(args[0].lastIndexOf(':'));
    var environment =
        Map.of(
            "ETCDCTL_ENDPOINTS",
            args[0] + ",localhost" + port,
            // The member may still be starting.
            "ETCDCTL_DIAL_TIMEOUT",
            PATIENCE,
            "ETCDCTL_COMMAND_TIMEOUT",
            PATIENCE);
    COMMANDS.forEach(command -> run(command, environment));
    Path keys = Path.of(args[2]);
    var secure = new HashMap<>(environment);
    secure.put("ETCDCTL_ENDPOINTS", "https://" + args[1]);
    secure.put("ETCDCTL_CACERT", TrainingCertificates.certificate(keys, AUTHORITY).toString());
    secure.put("ETCDCTL_CERT", TrainingCertificates.certificate(keys, CLIENT).toString());
    secure.put("ETCDCTL_KEY", TrainingCertificates.key(keys, CLIENT).toString());
    OVER_TLS.forEach(command -> run(command, secure));
    var save = List.of("snapshot", "save", keys.resolveSibling("saved.db").toString());
    int _ = Main.client(Program.KEELSON, save, secure);
    verifyRsa(TrainingCertificates.certificate(keys, RSA_AUTHORITY));
    // No exit: that would look up a logger, whose classes no command needs.
  }

  private static void run(String command, Map<String, String> environment) {
    System.setIn(new ByteArrayInputStream(TXN.getBytes(StandardCharsets.UTF_8)));
    int _ = Main.client(Program.KEELSON, List.of(command.split(" ")), environment);
  }

  /** The member's certificate is signed with EC, but many clusters have authorities with RSA. */
  private static void verifyRsa(Path certificate) throws IOException, GeneralSecurityException {
    try (var content = Files.newInputStream(certificate)) {
      var authority = CertificateFactory.getInstance("X.509").generateCertificate(content);
      authority.verify(authority.getPublicKey());
    }
  }
}
