package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deletes and leases with more keys than a member's heap could hold. */
@Tag("MEM-apply")
@Tag("full")
@Tag("safety")
class LargeDeleteTest {
  private static final int KEYS_PER_TXN = 5_000;
  private static final String MANY_OPERATIONS = "--max-txn-ops=" + KEYS_PER_TXN;
  private static final int MANY = Tier.choose(750_000, 2_000_000);
  private static final ByteString PREFIX = ByteString.copyFromUtf8("/events/");
  private static final ByteString PREFIX_END = ByteString.copyFromUtf8("/events0");
  private static final DeleteRangeRequest DELETE =
      DeleteRangeRequest.newBuilder().setKey(PREFIX).setRangeEnd(PREFIX_END).build();

  /** The heap of a member in a container of 512 MiB. */
  private static final Program CONTAINER =
      Program.Keelson.ofThisClassPath("-Xmx256m", "-Xmn32m", "-XX:TieredStopAtLevel=4");

  @Test
  void oneRequestDeletesAPrefixThatOneLeaseHolds() {
    int keys = 110_000;
    Clusters.with(
        Program.Keelson.ofThisClassPath("-Xmx64m"),
        1,
        cluster -> {
          try (var store = Store.connect(cluster.member(0).endpoint())) {
            long revision = fill(store, keys, store.grantLease(1, 3_600).getID()) + 1;

            var deleted = KVGrpc.newBlockingStub(store.channel()).deleteRange(DELETE);

            assertThat(deleted.getDeleted()).isEqualTo(keys);
            assertThat(deleted.getHeader().getRevision()).isEqualTo(revision);
            assertThat(count(store, 0)).isZero();
            assertThat(count(store, revision - 1)).isEqualTo(keys);
            assertAWatcherGetsEveryDelete(store, revision, keys);
          }
        },
        Clusters.PATIENT,
        MANY_OPERATIONS);
  }

  @Test
  @Tag("DU-apply")
  void aDeleteOfManyKeysSurvivesAKillInTheMiddle() {
    Clusters.with(
        CONTAINER,
        1,
        cluster -> {
          var member = cluster.member(0);
          long revision;
          try (var store = Store.connect(member.endpoint())) {
            revision = fill(store, MANY, 0) + 1;
          }
          restart(member); // flushes the fill
          try (var store = Store.connect(member.endpoint())) {
            var delete = KVGrpc.newFutureStub(store.channel()).deleteRange(DELETE);
            awaitFlushes(member);
            var first = RangeRequest.newBuilder().setKey(key(0)).setSerializable(true);
            assertThat(store.range(first).getKvsList()).as("deleted, but not committed").hasSize(1);
            member.kill();
            assertThat(delete).failsWithin(Clusters.PATIENCE);
          }

          member.start();
          member.awaitServing();

          assertThat(member.logText()).contains("rolling back a large write");
          try (var store = Store.connect(member.endpoint())) {
            assertThat(Clusters.answered(() -> count(store, 0))).isZero();
            assertThat(store.revision()).isEqualTo(revision);
            assertThat(count(store, revision - 1)).isEqualTo(MANY);
            assertAWatcherGetsEveryDelete(store, revision, MANY);
          }
        },
        Clusters.PATIENT,
        MANY_OPERATIONS);
  }

  @Test
  @Tag("LE-keys")
  void otherLeasesAreRenewedWhileALeaseWithManyKeysIsRevoked() {
    Clusters.with(
        CONTAINER,
        1,
        cluster -> {
          var member = cluster.member(0);
          try (var store = Store.connect(member.endpoint());
              var keepAlive = store.keepAlive()) {
            long large = store.grantLease(1, 3_600).getID();
            long revision = fill(store, MANY, large) + 1;
            var other = store.grantLease(2, 10);
            var first = RangeRequest.newBuilder().setKey(key(0)).setSerializable(true);

            var revoked =
                LeaseGrpc.newFutureStub(store.channel())
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(large).build());
            awaitFlushes(member);
            assertThat(keepAlive.renew(other.getID())).isEqualTo(other.getTTL());
            assertThat(store.range(first).getKvsList()).as("renewed before the commit").hasSize(1);

            await()
                .atMost(Clusters.PATIENCE)
                .until(() -> keepAlive.renew(other.getID()) == 0 || revoked.isDone());
            assertThat(keepAlive.renew(other.getID())).isEqualTo(other.getTTL());
            assertThat(revoked).succeedsWithin(Duration.ZERO);
            assertThat(store.revision()).isEqualTo(revision);
            assertThat(count(store, 0)).isZero();
            // The WAL disk may well be slow on a busy machine.
            assertThat(member.logText().lines().filter(line -> !line.contains("WAL disk")))
                .noneMatch(line -> line.contains("stalled") || line.contains("makes no progress"));
          }
        },
        MANY_OPERATIONS);
  }

  @Test
  @Tag("LE-keys")
  void theLeaderKeepsItsTermWhileALeaseWithManyKeysExpires() {
    int keys = Tier.choose(110_000, 300_000);
    Clusters.with(
        Program.Keelson.ofThisClassPath("-Xmx256m"),
        3,
        cluster -> {
          var leader = Clusters.awaitLeader(cluster);
          try (var store = Store.connect(leader.endpoint());
              var keepAlive = store.keepAlive()) {
            long lease = store.grantLease(1, 15).getID();
            long revision = fill(store, keys, lease, () -> keepAlive.renew(lease)) + 1;
            long term = store.status().getRaftTerm();

            var hashes = new HashSet<Integer>();
            for (var endpoint : cluster.endpoints()) {
              try (var member = Store.connect(endpoint)) {
                await()
                    .atMost(Clusters.PATIENCE)
                    .until(() -> member.status().getHeader().getRevision() >= revision);
                assertThat(count(member, 0)).isZero();
                assertThat(count(member, revision - 1)).isEqualTo(keys);
                assertThat(member.revision()).isEqualTo(revision);
                assertThat(member.status().getRaftTerm()).isEqualTo(term);
                hashes.add(member.hashKv(revision).getHash());
              }
            }

            assertThat(hashes).hasSize(1);
            assertThat(leader.leads()).isTrue();
            assertThat(store.timeToLive(lease).getTTL()).isEqualTo(-1);
          }
        },
        "--election-timeout=2000",
        MANY_OPERATIONS);
  }

  private static void restart(MemberProcess member) {
    member.stop();
    member.start();
    member.awaitServing();
  }

  /** Waits until the store has written a new file for every 100,000 keys, in several flushes. */
  private static void awaitFlushes(MemberProcess member) {
    var before = await().ignoreExceptions().until(() -> storeFiles(member), _ -> true);
    await()
        .atMost(Clusters.PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptions() // a file may be deleted during the walk
        .until(
            () ->
                storeFiles(member).stream().filter(file -> !before.contains(file)).count()
                    >= MANY / 100_000);
  }

  private static Set<Path> storeFiles(MemberProcess member) throws IOException {
    try (var files = Files.walk(member.spec().dataDir())) {
      return files.filter(file -> file.toString().endsWith(".sst")).collect(Collectors.toSet());
    }
  }

  private static void assertAWatcherGetsEveryDelete(Store store, long revision, int keys) {
    var request =
        WatchCreateRequest.newBuilder()
            .setKey(PREFIX)
            .setRangeEnd(PREFIX_END)
            .setStartRevision(revision)
            .setFragment(true);
    try (var watcher = store.watch()) {
      long id = watcher.create(request).getWatchId();
      for (int next = 0; next < keys; ) {
        var response = watcher.nextEvents(id);
        for (var event : response.getEventsList()) {
          assertThat(event.getType()).isEqualTo(Event.EventType.DELETE);
          assertThat(event.getKv().getKey().equals(key(next++))).as("key %d", next).isTrue();
        }
        assertThat(response.getFragment()).isEqualTo(next < keys);
      }
    }
  }

  /** Returns the last revision. */
  private static long fill(Store store, int keys, long lease) {
    return fill(store, keys, lease, () -> {});
  }

  private static long fill(Store store, int keys, long lease, Runnable afterEachTxn) {
    long revision = 0;
    for (int from = 0; from < keys; from += KEYS_PER_TXN) {
      var txn = TxnRequest.newBuilder();
      for (int i = from; i < from + KEYS_PER_TXN; i++) {
        var put = PutRequest.newBuilder().setKey(key(i)).setValue(PREFIX).setLease(lease);
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      }
      revision = KVGrpc.newBlockingStub(store.channel()).txn(txn.build()).getHeader().getRevision();
      afterEachTxn.run();
    }
    return revision;
  }

  private static long count(Store store, long revision) {
    var all = RangeRequest.newBuilder().setKey(PREFIX).setRangeEnd(PREFIX_END);
    return store.range(all.setRevision(revision).setCountOnly(true)).getCount();
  }

  /** A name of 100 bytes. */
  private static ByteString key(int number) {
    String digits = Integer.toString(number);
    return ByteString.copyFromUtf8("/events/" + "0".repeat(92 - digits.length()) + digits);
  }
}
