package dev.keelson.conformance.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.ClusterLayout;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;

/** The processes of an etcd cluster whose members change. Not thread-safe. */
final class EtcdCluster implements AutoCloseable {
  static final Path BINARY = External.REFERENCE_ETCD;

  /** Not the members that were removed. */
  final List<MemberProcess> members = new ArrayList<>();

  final Set<MemberProcess> learners = new HashSet<>();

  /** Members that are meant to be stopped or paused. */
  final Set<MemberProcess> down = new HashSet<>();

  private final ClusterLayout layout;
  private final List<String> tuning;
  private final List<MemberProcess> all = new ArrayList<>();
  private int turn;

  /**
   * Prepares the members without starting them.
   *
   * @param tuning flags that only etcd gets
   */
  EtcdCluster(int size, List<String> tuning) {
    this.layout = ClusterLayout.of(size, List.of("--bcrypt-cost=4"));
    this.tuning = tuning;
    layout.members().forEach(spec -> members.add(process(spec)));
  }

  static ConditionFactory patiently() {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .atMost(TestProcess.PATIENCE)
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class);
  }

  private MemberProcess process(MemberSpec spec) {
    var tuned = spec.withFlags(tuning.toArray(String[]::new));
    var log = layout.root().resolve(spec.name() + "-" + all.size() + ".log");
    all.add(new MemberProcess(new Program.Etcd(BINARY), tuned, log));
    return all.getLast();
  }

  /** The flags with which Keelson replaces a member. */
  String[] sharedFlags(MemberProcess member) {
    return member.spec().arguments().stream()
        .filter(flag -> !tuning.contains(flag))
        .toArray(String[]::new);
  }

  /** A process that can start once it was added to the current members. */
  MemberProcess newcomer() {
    var spec = layout.join();
    String others =
        members.stream()
            .map(member -> member.spec().name() + "=" + member.spec().peerUrl() + ",")
            .collect(Collectors.joining());
    return process(spec.withInitialCluster(others + spec.name() + "=" + spec.peerUrl()));
  }

  List<MemberProcess> voters() {
    return members.stream().filter(member -> !learners.contains(member)).toList();
  }

  List<MemberProcess> runningVoters() {
    return voters().stream().filter(member -> !down.contains(member)).toList();
  }

  /** Repeats a call at one running voter after the other until it succeeds. */
  <T> T call(Function<Store, T> call) {
    return patiently()
        .until(
            () -> {
              startMissing();
              var voters = runningVoters();
              return Login.call(voters.get(turn++ % voters.size()).endpoint(), call);
            },
            Objects::nonNull);
  }

  /** A new member exits if the peer that it asks has not applied its addition yet. */
  void startMissing() {
    requireNoPanic(members);
    members.stream().filter(m -> !down.contains(m) && !m.isAlive()).forEach(MemberProcess::start);
  }

  /** Some releases of etcd cannot replay their own WAL, for example after a forced new cluster. */
  private static void requireNoPanic(List<MemberProcess> processes) {
    for (var process : processes) {
      if (!process.isAlive() && process.logText().contains("\npanic: ")) {
        throw new EtcdPanic();
      }
    }
  }

  /** etcd has crashed, so it is no reference for this history. */
  static final class EtcdPanic extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Returns when all members run, and all voters have caught up. */
  void heal() {
    down.stream().filter(MemberProcess::isAlive).forEach(MemberProcess::resume);
    down.clear();
    for (var voter : voters()) {
      patiently()
          .until(
              () -> {
                startMissing();
                return Login.call(voter.endpoint(), Store::revision) > 0;
              });
    }
  }

  void kill(MemberProcess member) {
    down.add(member);
    member.kill();
  }

  /** Writes the data directories of all members from a snapshot, with etcd's own tool. */
  void restore(byte[] snapshot) throws IOException {
    Path file = Files.write(layout.root().resolve("snapshot.db"), snapshot);
    Path etcdutl = BINARY.resolveSibling("etcdutl");
    Path tool = Files.exists(etcdutl) ? etcdutl : BINARY.resolveSibling("etcdctl");
    for (var member : members) {
      var command = new ArrayList<>(List.of(tool.toString(), "snapshot", "restore", "" + file));
      member.spec().arguments().stream()
          .filter(flag -> flag.matches("--(name|data-dir|initial-(?!cluster-state).*)=.*"))
          .forEach(command::add);
      try (var restore = new TestProcess(command, Map.of(), layout.root().resolve("restore.log"))) {
        restore.start();
        assertThat(restore.awaitExit()).as(restore.logTail()).isZero();
      }
    }
  }

  /** Restarts the stopped members on copies of their directories, and returns what etcd serves. */
  Served restartOnCopies(long acknowledged) throws IOException {
    var copies = new ArrayList<MemberProcess>();
    for (var member : members) {
      Path from = member.spec().dataDir();
      Path to = Path.of(from + ".copy");
      try (var files = Files.walk(from)) {
        for (Path file : files.filter(one -> !one.toString().endsWith(".tmp")).toList()) {
          Files.copy(file, to.resolve(from.relativize(file)));
        }
      }
      copies.add(process(member.spec().withDataDir(to)));
      copies.getLast().start();
    }
    String endpoint = voters().getFirst().endpoint();
    var served =
        patiently()
            .until(
                () -> {
                  requireNoPanic(copies);
                  return Login.call(endpoint, store -> Served.read(store, acknowledged));
                },
                // A restored member may have been stopped before it published its name.
                found ->
                    found.members().stream().filter(one -> !one.getName().isEmpty()).count()
                        >= members.size());
    copies.forEach(MemberProcess::kill);
    return served;
  }

  String logs() {
    return all.stream().map(MemberProcess::logTail).collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    all.forEach(MemberProcess::close);
    layout.close();
  }
}
