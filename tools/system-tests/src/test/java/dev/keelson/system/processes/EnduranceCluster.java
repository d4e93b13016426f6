package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.MoveLeaderRequest;
import dev.keelson.chaos.harness.Links;
import dev.keelson.chaos.harness.PeerProxies;
import dev.keelson.conformance.store.Store;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.ClusterLayout;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.tls.CertificateDirectory;
import dev.keelson.tls.TlsException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Three members with mutual TLS, continuous backups and proxies between them. The first member is
 * never restarted, because a restart hides leaks. Only the suppliers of {@link #connector} are
 * thread-safe.
 */
final class EnduranceCluster implements AutoCloseable {
  private static final int SIGTERM_EXIT_CODE = 143;

  private static final Pattern ERROR =
      Pattern.compile(
          "^\\S+ ERROR |Exception in thread|OutOfMemoryError|LEAK:"
              + "|backup failed|backup history ends|backups are incomplete");

  /** A busy machine causes these errors in a healthy member. The chaos tests accept them too. */
  private static final Pattern SLOW =
      Pattern.compile("makes no progress|(WAL disk|apply loop) is stalled");

  private static final Pattern RESTORABLE =
      Pattern.compile("revisions \\d+ to (\\d+) can be restored");
  private static final Pattern FULL_BACKUP = Pattern.compile("keelson-\\w+-(\\d+)-\\w+\\.db");

  // Unlike in other tests, a native member has its default heap.
  private final Program.Keelson program =
      Program.Keelson.nativeProgram()
          .map(path -> new Program.Keelson(List.of(path.toString())))
          .orElseGet(Members::ofThisBuild);
  private final ClusterLayout layout = ClusterLayout.of(3, List.of());
  private final List<MemberProcess> members = new ArrayList<>();
  private final List<ReservedPort> tlsPorts = new ArrayList<>();
  private final List<ReservedPort> peerPorts = new ArrayList<>();
  private final PeerProxies proxies = new PeerProxies(3, member -> members.get(member).pid());
  private final Set<String> excused = new HashSet<>();
  private final AtomicInteger connections = new AtomicInteger();
  private final Path directory;
  private final CertificateDirectory certificates;

  EnduranceCluster(Path directory, Duration backupInterval, long quotaBytes)
      throws IOException, TlsException {
    this.directory = directory;
    certificates = CertificateDirectory.open(data().resolve("tls"), Instant.now());
    for (MemberSpec plain : layout.members()) {
      tlsPorts.add(ReservedPort.any());
      peerPorts.add(ReservedPort.any());
      proxies.serve(members.size(), plain.peerPort(), peerPorts.getLast().number());
      String peerUrl = plain.peerUrl().replace("http:", "https:");
      MemberSpec spec =
          plain
              .withDataDir(data().resolve(plain.name()))
              .withInitialCluster(plain.initialCluster().replace("http:", "https:"))
              .withFlags(
                  // The load uses TLS. MemberProcess and StoreCheck need the plain port.
                  "--listen-client-urls=http://%s,https://%s"
                      .formatted(plain.endpoint(), tlsPorts.getLast().endpoint()),
                  "--listen-peer-urls=https://" + peerPorts.getLast().endpoint(),
                  "--initial-advertise-peer-urls=" + peerUrl,
                  "--quota-backend-bytes=" + quotaBytes,
                  "--backup-dir=" + backups(),
                  "--backup-interval=" + backupInterval.toSeconds() + "s",
                  "--backup-keep=2");
      if (!members.isEmpty()) { // the first member is never corrupted
        spec = spec.withFlags("--scrub-interval=10s", "--scrub-rate-bytes=1GiB");
      }
      var own = certificates.member(spec.name(), List.of("127.0.0.1"));
      for (String prefix : List.of("--", "--peer-")) {
        spec =
            spec.withFlags(
                prefix + "cert-file=" + own.certificate(),
                prefix + "key-file=" + own.key(),
                prefix + "trusted-ca-file=" + certificates.authority(),
                prefix + "client-cert-auth");
      }
      members.add(new MemberProcess(program, spec, directory.resolve(spec.name() + ".log")));
    }
  }

  void start() {
    members.forEach(MemberProcess::start);
    members.forEach(MemberProcess::awaitServing);
  }

  List<MemberProcess> members() {
    return List.copyOf(members);
  }

  List<String> endpoints() {
    return members.stream().map(MemberProcess::endpoint).toList();
  }

  /** Contains all files except the server logs, and outlives {@link #close}. */
  Path data() {
    return directory.resolve("data");
  }

  Path backups() {
    return data().resolve("backups");
  }

  /** Connects to each member in turn, with a certificate for this name. */
  Supplier<Store> connector(String name) throws IOException {
    var client = certificates.client(name);
    var tls =
        GrpcSslContexts.forClient()
            .trustManager(certificates.authority().toFile())
            .keyManager(client.certificate().toFile(), client.key().toFile())
            .build();
    return () -> {
      var port = tlsPorts.get(connections.getAndIncrement() % tlsPorts.size());
      return Store.connect(port.endpoint(), Optional.of(tls));
    };
  }

  Links links() {
    return proxies;
  }

  void makeLeader(MemberProcess target) {
    await(target.spec().name() + " becomes the leader")
        .atMost(Clusters.PATIENCE)
        .ignoreException(StatusRuntimeException.class)
        .until(
            () -> {
              members.stream()
                  .filter(member -> !member.equals(target) && member.leads())
                  .forEach(leader -> moveLeader(leader, target));
              return target.leads();
            });
  }

  private static void moveLeader(MemberProcess leader, MemberProcess target) {
    try (var from = Store.connect(leader.endpoint());
        var to = Store.connect(target.endpoint())) {
      long id = to.status().getHeader().getMemberId();
      var _ = from.maintenance().moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
    }
  }

  void checkAlive() {
    for (MemberProcess member : members) {
      assertThat(member.exitCode()).as(() -> "unexpected exit\n" + member.logTail()).isEmpty();
    }
  }

  /** Accepts exactly these lines, which begin with their time, in the log of this member. */
  void excuse(MemberProcess member, List<String> lines) {
    lines.forEach(line -> excused.add(member.spec().name() + ": " + line));
  }

  List<String> unexpectedErrors() {
    return members.stream()
        .flatMap(
            member ->
                member.lines().stream()
                    .filter(ERROR.asPredicate().and(SLOW.asPredicate().negate()))
                    .map(line -> member.spec().name() + ": " + line))
        .filter(line -> !excused.contains(line))
        .toList();
  }

  /** Stops the members, and passes a new member that was restored from the backups to the check. */
  void stopAndRestore(Consumer<Store> check) {
    checkAlive();
    members.forEach(EnduranceCluster::stop);
    run("snapshot", "verify", backups().toString());
    restore(backups(), List.of(), check);
  }

  /**
   * Verifies the backups, and restores revision {@code to} from a full backup no newer than {@code
   * from}, so that all changes between them are replayed.
   */
  void restoreAcross(long from, long to, Consumer<Store> check) throws IOException {
    Path copy = data().resolve("checked-backups");
    await("the backups reach revision " + to)
        .atMost(Duration.ofMinutes(3))
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(2))
        .ignoreException(NoSuchFileException.class)
        .until(
            () -> {
              linkBackups(copy);
              return RESTORABLE
                  .matcher(run("snapshot", "verify", copy.toString()))
                  .results()
                  .anyMatch(span -> Long.parseLong(span.group(1)) >= to);
            });
    for (Path file : filesIn(copy)) {
      var name = FULL_BACKUP.matcher(file.toFile().getName());
      if (name.matches() && Long.parseLong(name.group(1)) > from) {
        Files.delete(file);
      }
    }
    restore(copy, List.of("--revision=" + to), check);
  }

  /** Hard links keep the files that the leader deletes during a check. */
  private void linkBackups(Path copy) throws IOException {
    for (Path file : filesIn(Files.createDirectories(copy))) {
      Files.delete(file);
    }
    for (Path file : filesIn(backups())) {
      Files.createLink(copy.resolve(file.getFileName()), file);
    }
  }

  private static List<Path> filesIn(Path parent) throws IOException {
    try (var files = Files.list(parent)) {
      return files.toList();
    }
  }

  private void restore(Path location, List<String> options, Consumer<Store> check) {
    try (var restored = ProcessCluster.prepare(program, 1, List.of())) {
      MemberSpec spec = restored.member(0).spec();
      var command =
          new ArrayList<>(
              List.of(
                  "snapshot",
                  "restore",
                  location.toString(),
                  "--name=" + spec.name(),
                  "--data-dir=" + spec.dataDir(),
                  "--initial-cluster=" + spec.initialCluster(),
                  "--initial-cluster-token=" + spec.token(),
                  "--initial-advertise-peer-urls=" + spec.peerUrl()));
      command.addAll(options);
      run(command.toArray(String[]::new));
      restored.startAll();
      try (var store = Store.connect(spec.endpoint())) {
        check.accept(store);
      }
    }
  }

  /** Runs a command of the members' program, and returns its output. */
  String run(String... arguments) {
    var command = new ArrayList<>(program.java());
    command.addAll(List.of(arguments));
    try (var process =
        new TestProcess(command, Map.of(), directory.resolve(arguments[0] + ".log"))) {
      int earlier = process.logText().length();
      process.start();
      await().atMost(Duration.ofMinutes(15)).until(() -> !process.isAlive());
      assertThat(process.exitCode()).as(process::logTail).hasValue(0);
      return process.logText().substring(earlier);
    }
  }

  static void stop(MemberProcess member) {
    member.stop();
    assertThat(member.exitCode()).as(member::logTail).hasValue(SIGTERM_EXIT_CODE);
  }

  @Override
  public void close() {
    members.forEach(MemberProcess::close);
    proxies.close();
    peerPorts.forEach(ReservedPort::close);
    tlsPorts.forEach(ReservedPort::close);
    layout.close();
  }
}
