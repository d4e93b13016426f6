package dev.keelson.cli.pod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.socket.SocketTransport;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.admin.StoppedMember;
import dev.keelson.server.backup.IssuedRevisions;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a cluster in the staging directory of pod 0, empty or from a backup. The root user and
 * the other members are added on loopback, so that no client reaches the cluster before
 * authentication is enabled. The pod's earlier data stays unchanged.
 *
 * @param command runs a client command and returns its exit code
 */
record ClusterCreator(
    PodFlags flags, PodVolume volume, PodSettings settings, ToIntFunction<List<String>> command) {
  static final String NEEDS_ROOT =
      "the backup has authentication enabled. Set auth.rbac.create=true, with any password";

  private static final Logger log = LoggerFactory.getLogger(ClusterCreator.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  void stage(Cluster replaced) throws IOException {
    var backups = OwnBackups.read(flags.pods(), flags.backupLocation());
    volume.disk().deleteTree(volume.staging());
    var identity = identity();
    if (settings.generation() == 0) {
      backups.requireNone();
    } else {
      var source = backups.source(settings, replaced);
      backups.requireNewRequest(settings, replaced, volume.emptyAtGeneration());
      restore(source, replaced, identity);
    }
    Path key = Files.createTempFile("token", ".key");
    try (var client = ReservedPort.any();
        var peer = ReservedPort.any()) {
      prepare(identity, key, client.endpoint(), peer.endpoint());
    } catch (ConfigException | StartException | KeelsonException | UncheckedIOException e) {
      throw new IOException("failed to prepare the new cluster: " + e.getMessage(), e);
    } finally {
      Files.delete(key);
    }
  }

  private void restore(OwnBackups.Source source, Cluster replaced, List<String> identity)
      throws IOException {
    log.info("restoring from {}", source.path());
    var words = new ArrayList<>(List.of("snapshot", "restore"));
    words.addAll(settings.restoreFlags());
    if (settings.restoreFlag("bump-revision").filter(amount -> !amount.equals("0")).isPresent()) {
      words.add("--above-revision=" + issuedRevision(replaced));
    }
    source.timeline().ifPresent(id -> words.add("--history=" + id));
    words.addAll(identity);
    words.addAll(List.of("--", source.path()));
    if (command.applyAsInt(words) != 0) {
      throw new IOException(
          ("failed to restore from %s. Correct the restore values, or roll back. If timelines are"
                  + " listed above, set restore.timeline to one of them")
              .formatted(source.path()));
    }
  }

  /** The source may be older than the release's own data and backups, or unrelated to them. */
  private long issuedRevision(Cluster replaced) throws IOException {
    long issued = 0;
    if (!flags.backupLocation().isEmpty()) {
      try (var place = OwnBackups.open(flags.backupLocation(), Identities.NONE)) {
        var found = IssuedRevisions.in(place);
        issued = found.highest();
        found
            .unreadable()
            .forEach(
                problem ->
                    log.warn(
                        "restore.bumpRevision must also cover the revisions in this file: {}",
                        problem.line()));
      }
    }
    if (replaced.exists()) {
      try (var member =
          StoppedMember.open(
              Machine.own(flags.config()).storage(), volume.dataDir(), Optional.empty())) {
        issued = Math.max(issued, member.maxRevision());
      } catch (IOException e) {
        log.warn(
            "failed to read the revision of the replaced data; unless the backups have it,"
                + " restore.bumpRevision must exceed it: {}",
            e.getMessage());
      }
    }
    return issued;
  }

  private List<String> identity() {
    String peerUrl = flags.pods().peerUrl(0);
    var random = new SplittableRandom(new SecureRandom().nextLong());
    return List.of(
        "--name=" + flags.name(),
        "--data-dir=" + volume.staging(),
        "--initial-advertise-peer-urls=" + peerUrl,
        "--initial-cluster=" + flags.name() + "=" + peerUrl,
        "--initial-cluster-token=" + flags.pods().newToken(settings.generation(), random));
  }

  private void prepare(List<String> identity, Path key, String endpoint, String peerEndpoint)
      throws IOException, ConfigException, StartException {
    var own = flags.config();
    boolean peerTls = flags.pods().peerUrl(0).startsWith("https:");
    var args = new ArrayList<>(identity);
    args.add("--listen-peer-urls=" + (peerTls ? "https://" : "http://") + peerEndpoint);
    args.add("--listen-client-urls=http://" + endpoint);
    args.add("--advertise-client-urls=" + own.listeners().advertiseClientUrls().getFirst());
    args.add("--peer-auto-tls=" + peerTls);
    args.add("--max-learners=" + Pods.MAX_PODS);
    args.add("--bcrypt-cost=" + own.auth().bcryptCost());
    args.add("--auth-token=jwt,sign-method=HS256,priv-key=" + key);
    var password = ClusterAdmin.rootPassword();
    var builder =
        KeelsonClient.builder()
            .endpoints(List.of(endpoint))
            .callTimeout(TIMEOUT)
            .token(rootToken(key))
            .transport(() -> new SocketTransport(TIMEOUT));
    try (var _ = KeelsonServer.start(ServerConfig.of(args.toArray(String[]::new)));
        var client = builder.build()) {
      var admin = new ClusterAdmin(client, flags.pods(), log::info);
      admin.addMissing(settings.replicas());
      if (admin.isAuthEnabled()) {
        admin.setRootPassword(password.orElseThrow(() -> new IOException(NEEDS_ROOT)));
        log.info("set the password of root to that of this release");
      } else {
        password.ifPresent(admin::enableAuth);
      }
    }
  }

  /**
   * The password in a backup may have been lost with its namespace. Only the temporary member
   * accepts this token, because its key is deleted afterwards.
   */
  private static String rootToken(Path key) throws IOException {
    byte[] secret = new byte[32];
    new SecureRandom().nextBytes(secret);
    Files.write(key, secret);
    var base64 = Base64.getUrlEncoder().withoutPadding();
    String signed =
        Stream.of("{\"alg\":\"HS256\"}", "{\"username\":\"root\",\"revision\":1e15,\"exp\":1e15}")
            .map(json -> base64.encodeToString(json.getBytes(UTF_8)))
            .collect(joining("."));
    try {
      var mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));
      return signed + "." + base64.encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IOException("failed to sign a token: " + e.getMessage(), e);
    }
  }
}
