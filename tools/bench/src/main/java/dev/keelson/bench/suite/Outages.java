package dev.keelson.bench.suite;

import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/**
 * Scenarios that measure how long writes fail in a cluster of three members. Each repair follows
 * its failure immediately; an operator takes longer.
 */
final class Outages {
  /** Between two puts that look for a new leader. One that was forwarded to the old is lost. */
  private static final int PROBE_MILLIS = 10;

  private static final String NO_SPACE =
      "the leader runs out of space (disk for Keelson, quota for etcd)";

  /** Less than a member needs to stay in service. */
  private static final long LEFT_BYTES = 48 << 20;

  private final ScenarioRun run;

  Outages(ScenarioRun run) {
    this.run = run;
  }

  /**
   * Each killed member is started again, so that the next leader may be one that has just begun.
   */
  void killLeaders(int kills) throws SuiteException {
    var members = run.start(3);
    for (int kill = 0; kill < kills; kill++) {
      int leader = members.leader();
      members.kill(leader);
      long began = System.nanoTime();
      run.report(Reading.FAILOVER, (firstWrite(members, leader) - began) / 1e6);
      members.restart(leader);
    }
  }

  /** The moment at which one of the two other members has acknowledged a put. */
  private static long firstWrite(Members members, int killed) throws SuiteException {
    var written = new CompletableFuture<Long>();
    var probes = new AtomicInteger();
    Members.await(
        "a write after the leader was killed",
        PROBE_MILLIS,
        () -> {
          var survivor = members.gateway((killed + 1 + probes.getAndIncrement() % 2) % 3);
          Thread.ofVirtual()
              .name("keelson-suite-probe")
              .start(() -> survivor.put().ifPresent(_ -> written.complete(System.nanoTime())));
          return written.isDone();
        });
    return written.join();
  }

  void temporaryFaults() throws SuiteException {
    var members = run.start(3);
    try (var probe = probe(members)) {
      probe.awaitWrites();
      for (var fault : Fault.values()) {
        run.report(reading(fault.title()), fault.outageMillis(members, probe));
      }
    }
  }

  void loseDisk() throws SuiteException {
    var members = run.start(3);
    int leader = members.leader();
    measure("the leader loses its disk", members, () -> replaceDisk(members, leader));
  }

  /** Keelson's member rejoins automatically; etcd's has to be removed and added. */
  void replaceDisk(Members members, int number) throws SuiteException {
    int other = (number + 1) % 3;
    String id = members.gateway(number).memberId();
    members.destroy(number);
    if (run.store().isKeelson()) {
      members.restart(number);
    } else {
      retry(members, other, "member", "remove", id);
      String peerUrls = "--peer-urls=" + members.layout().peerUrl(number);
      retry(members, other, "member", "add", "m" + number, peerUrls);
      members.restart(number, "--initial-cluster-state=existing");
    }
  }

  void loseQuorum() throws SuiteException {
    var members = run.start(3);
    int leader = members.leader();
    int left = (leader + 1) % 3;
    int last = (leader + 2) % 3;
    measure(
        "two members lose their disks and the third is recovered",
        members,
        () -> {
          members.destroy(leader);
          members.destroy(last);
          members.kill(left);
          members.awaitExit(left);
          if (run.store().isKeelson()) {
            String data = members.layout().data(left).toString();
            run.offline(List.of("recover", data, "--without=m%d,m%d".formatted(leader, last)));
            members.restart(left);
          } else {
            members.restart(left, "--force-new-cluster");
          }
        });
  }

  void runOutOfSpace() throws SuiteException {
    if (run.store().isKeelson()) {
      fillDisk();
    } else {
      exceedQuota();
    }
  }

  /** The small file system is in a mount namespace of the member, and disappears with it. */
  private void fillDisk() throws SuiteException {
    var members = run.members(3);
    String data = members.layout().data(0).toString();
    String mount =
        "mkdir \"$0\" && mount -t tmpfs -o size=384m,mode=700 keelson \"$0\" && exec \"$@\"";
    members.launchBehind(
        List.of("unshare", "--map-root-user", "--mount", "sh", "-c", mount, data), 0);
    members.launch(1);
    members.launch(2);
    members.awaitAll();
    if (members.leader() != 0) {
      retry(members, members.leader(), "move-leader", members.gateway(0).memberId());
    }
    Path disk = Path.of("/proc/" + members.process(0).pid() + "/root" + data);
    Path ballast = disk.resolve("ballast");
    measure(
        NO_SPACE,
        members,
        () -> {
          long bytes = disk.toFile().getUsableSpace() - LEFT_BYTES;
          run.workspace().run("fallocate", List.of("-l", Long.toString(bytes), ballast.toString()));
          Members.await(
              "the member to notice its full disk", 50, () -> !members.gateway(0).serves());
          Members.pause(5_000);
          Workspace.delete(ballast);
          members.awaitRead(0);
        });
  }

  private void exceedQuota() throws SuiteException {
    var members = run.start(3, "--quota-backend-bytes=16777216");
    var gateway = members.gateway(0);
    measure(
        NO_SPACE,
        members,
        () -> {
          String value = Base64.getEncoder().encodeToString(new byte[96 << 10]);
          Members.await(
              "the NOSPACE alarm",
              5,
              () ->
                  gateway.put(value).isEmpty()
                      && gateway.ask("v3/maintenance/alarm", "{}").contains("NOSPACE"));
          run.client(members, 0, "compact", "--physical", Long.toString(gateway.revision()));
          run.client(members, 0, "defrag", "--cluster");
          retry(members, 0, "alarm", "disarm");
        });
  }

  private void measure(String failure, Members members, ScenarioRun.Step step)
      throws SuiteException {
    try (var probe = probe(members)) {
      probe.awaitWrites();
      long began = System.nanoTime();
      step.run();
      run.report(reading(failure), probe.outageMillisSince(began));
    }
  }

  /** Writes to the members in turn, and to the next one if a member fails the request. */
  private static WriteProbe probe(Members members) {
    return new WriteProbe(
        number ->
            LongStream.range(number, number + 3)
                .anyMatch(next -> members.gateway((int) (next % 3)).put().isPresent()));
  }

  private static Reading reading(String failure) {
    return Reading.of(Reading.Section.FAILOVER, "write outage when " + failure, "ms");
  }

  /** Some commands fail until the cluster has a leader and has been healthy for a while. */
  private void retry(Members members, int number, String... command) throws SuiteException {
    for (int attempt = 1; ; attempt++) {
      try {
        run.client(members, number, command);
        return;
      } catch (SuiteException e) {
        if (attempt == 100) {
          throw e;
        }
        Members.pause(200);
      }
    }
  }
}
