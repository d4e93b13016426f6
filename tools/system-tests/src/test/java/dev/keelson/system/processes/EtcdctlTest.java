package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.member.testing.Etcdctl;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Typical commands of an operator in the real etcdctl, and their output, on three members. */
@Tag("full")
class EtcdctlTest extends EtcdctlScenario {
  @Test
  void putsAndGets() {
    assertPrints("OK\n", "put", "basic/a", "1");
    assertPrints("OK\n", "put", "basic/b", "2");
    assertPrints("basic/a\n1\n", "get", "basic/a");
    assertPrints("", "get", "basic/absent");
    assertPrints("basic/a\n1\nbasic/b\n2\n", "get", "--prefix", "basic/");
    assertPrints("basic/a\n1\n", "get", "--prefix", "basic/", "--limit=1");
    assertPrints(
        "basic/b\n\nbasic/a\n\n", "get", "--prefix", "basic/", "--keys-only", "--order=DESCEND");
    assertPrints("1\n", "get", "basic/a", "--print-value-only", "--consistency=s");
    assertPrints("OK\nbasic/a\n1\n", "put", "basic/a", "3", "--prev-kv");
    assertPrints("basic/b\n2\n", "get", "basic/b", "basic/c");
  }

  @Test
  void readsThePastAndRefusesWhatIsCompacted() {
    assertPrints("OK\n", "put", "past/a", "old");
    long old = revision();
    assertPrints("OK\n", "put", "past/a", "new");
    long now = revision();
    assertPrints("past/a\nold\n", "get", "past/a", "--rev=" + old);

    assertPrints("compacted revision " + now + "\n", "compaction", Long.toString(now));

    Etcdctl.Result refused = etcdctl().run("get", "past/a", "--rev=" + old);
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err())
        .contains("Error: etcdserver: mvcc: required revision has been compacted");
    Etcdctl.Result future = etcdctl().run("get", "past/a", "--rev=" + (revision() + 1000));
    assertThat(future.err())
        .contains("Error: etcdserver: mvcc: required revision is a future revision");
    assertPrints("OK\n", "put", "past/a", "newer");
    String latest = Long.toString(revision());
    assertPrints("compacted revision " + latest + "\n", "compaction", "--physical", latest);
  }

  @Test
  void deletes() {
    List.of("1", "2", "3").forEach(n -> assertPrints("OK\n", "put", "del/" + n, n));
    assertPrints("1\ndel/1\n1\n", "del", "del/1", "--prev-kv");
    assertPrints("0\n", "del", "del/1");
    assertPrints("2\n", "del", "--prefix", "del/");
    assertPrints("", "get", "--prefix", "del/");
  }

  @Test
  void runsTransactions() {
    assertPrints("OK\n", "put", "txn/a", "1");
    String input =
        """
        value("txn/a") = "1"
        version("txn/none") = "0"

        put txn/b "two words"
        get txn/a

        put txn/c lost

        """;

    Etcdctl.Result first = etcdctl().runWithInput(input, "txn");
    assertPrints("OK\n", "put", "txn/a", "2");
    Etcdctl.Result second = etcdctl().runWithInput(input, "txn");

    assertThat(first.out()).isEqualTo("SUCCESS\n\nOK\n\ntxn/a\n1\n");
    assertThat(second.out()).isEqualTo("FAILURE\n\nOK\n");
    assertPrints("txn/b\ntwo words\ntxn/c\nlost\n", "get", "txn/b", "txn/d");
  }

  @Test
  void showsTheMembersAndTheirHealth() {
    // A new member may serve a little before the others have applied its name.
    await()
        .atMost(Clusters.PATIENCE)
        .untilAsserted(
            () ->
                assertThat(prints("member", "list").lines())
                    .hasSize(3)
                    .allMatch(EtcdctlTest::isOfAStartedMember));

    Etcdctl.Result health = etcdctl().run("endpoint", "health");
    assertThat(health.exitCode()).isZero();
    assertThat((health.out() + health.err()).lines().filter(l -> l.contains("is healthy")))
        .hasSize(3);

    Etcdctl.Result status = etcdctl().run("endpoint", "status");
    assertThat(status.out().lines()).hasSize(3);
    assertThat(status.out().lines().filter(line -> line.split(", ", -1)[4].equals("true")))
        .as("exactly one member says it leads: %s", status.out())
        .hasSize(1);
  }

  private static boolean isOfAStartedMember(String line) {
    return line.matches("[0-9a-f]+, started, m[123], http://.*, http://.*, false");
  }

  @Test
  void comparesTheMembersHashes() {
    assertPrints("OK\n", "put", "hash/a", "1");
    // A linearizable read at each member, so that each has applied the put.
    for (String endpoint : cluster().endpoints()) {
      assertThat(new Etcdctl(List.of(endpoint)).run("get", "hash/a").out())
          .isEqualTo("hash/a\n1\n");
    }

    Etcdctl.Result hashes = etcdctl().run("endpoint", "hashkv", "--rev=" + revision());

    assertThat(hashes.exitCode()).as(hashes.err()).isZero();
    assertThat(hashes.out().lines().map(line -> line.split(", ", -1)[1]).distinct()).hasSize(1);
    assertThat(hashes.out().lines()).hasSize(3);
  }

  /** The way back: etcd serves the same revisions. */
  @Test
  void savesASnapshotThatEtcdRestoresAndServes() {
    External.needsEtcd();
    String lease = prints("lease", "grant", "600").replaceFirst("(?s)lease (\\S+) .*", "$1");
    assertPrints("OK\n", "put", "saved/a", "old");
    assertPrints("OK\n", "put", "saved/b", "leased", "--lease=" + lease);
    long before = revision();
    assertPrints("OK\n", "put", "saved/a", "new");
    assertPrints("1\n", "del", "saved/b");
    String file = cluster().scratch().resolve("saved.db").toString();
    var member = new Etcdctl(List.of(cluster().endpoints().getLast()));
    // A linearizable read, so that this member has applied all of it.
    assertThat(member.run("get", "saved/a").out()).isEqualTo("saved/a\nnew\n");

    Etcdctl.Result saved = member.run("snapshot", "save", file);

    assertThat(saved.out()).as(saved.err()).isEqualTo("Snapshot saved at " + file + "\n");
    Etcdctl.Result status = member.run("snapshot", "status", file, "-w", "json");
    assertThat(revisionIn(status.out())).as(status.err()).isEqualTo(revision());
    try (var etcd = ProcessCluster.prepare(Program.Etcd.debian(), 1, List.of())) {
      restore(member, file, etcd.member(0).spec());
      etcd.startAll();
      var restored = new Etcdctl(etcd.endpoints());
      for (long revision : List.of(0L, before)) {
        String[] all = {"get", "", "--prefix", "-w", "json", "--rev=" + revision};
        assertThat(keysIn(restored.run(all).out())).isEqualTo(keysIn(prints(all)));
      }
      assertThat(restored.run("lease", "timetolive", lease, "--keys").out())
          .contains("granted with TTL(600s)", "attached keys([])");
      assertThat(restored.run("put", "saved/a", "on").out()).isEqualTo("OK\n");
    }
  }

  static void restore(Etcdctl etcdctl, String file, MemberSpec target) {
    Etcdctl.Result restored =
        etcdctl.run(
            "snapshot",
            "restore",
            file,
            "--data-dir=" + target.dataDir(),
            "--name=" + target.name(),
            "--initial-cluster=" + target.initialCluster(),
            "--initial-cluster-token=" + target.token(),
            "--initial-advertise-peer-urls=" + target.peerUrl());
    assertThat(restored.exitCode()).as(restored.err()).isZero();
  }

  /** With all their revisions, but not the header, which names the cluster. */
  private static String keysIn(String json) {
    assertThat(json).contains("\"kvs\":");
    return json.substring(json.indexOf("\"kvs\":"));
  }

  private void assertPrints(String expected, String... arguments) {
    Etcdctl.Result result = etcdctl().run(arguments);
    assertThat(result.out()).as("%s: %s", List.of(arguments), result.err()).isEqualTo(expected);
    assertThat(result.exitCode()).isZero();
  }
}
