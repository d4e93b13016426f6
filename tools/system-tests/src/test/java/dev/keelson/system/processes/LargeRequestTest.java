package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests above the 32 MiB of the earlier releases. */
@Tag("safety")
@Tag("full")
class LargeRequestTest {
  private static final int MAX_REQUEST_BYTES = 50 << 20;

  private static final Program DEFAULT_HEAP = withHeap("512m");
  private static final int KEYS = 2;

  private static Program withHeap(String size) {
    return Members.ofThisBuild("-Xmx" + size, "-Xmn32m", "-XX:+ExitOnOutOfMemoryError");
  }

  @Test
  void aLargeValueIsStoredOnlyIfEveryMembersHeapAllowsIt() {
    var bytes = new byte[52_000_000];
    new Random(Seeds.one(LargeRequestTest.class)).nextBytes(bytes);
    var key = ByteString.copyFromUtf8("large");
    var put = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(bytes));
    Clusters.with(
        DEFAULT_HEAP,
        3,
        cluster -> {
          var small = cluster.member(2);
          restart(small, withHeap("128m"));
          cluster.member(0).awaitLine("maxCommandBytes=13");
          for (var member : new MemberProcess[] {cluster.member(0), small}) {
            try (var store = Store.connect(member.endpoint())) {
              assertThatThrownBy(() -> store.put(put)).hasMessageContaining("member's heap");
            }
          }

          restart(small, DEFAULT_HEAP);
          try (var store = Store.connect(small.endpoint())) {
            // Refused until the restarted member has connected to both peers.
            await()
                .atMost(Clusters.PATIENCE)
                .ignoreExceptions()
                .until(() -> store.put(put), _ -> true);
          }
          cluster.members().forEach(MemberProcess::kill);
          cluster.members().forEach(MemberProcess::start);
          for (String endpoint : cluster.endpoints()) {
            try (var store = Store.connect(endpoint)) {
              var read =
                  Clusters.answered(() -> store.range(RangeRequest.newBuilder().setKey(key)));
              assertThat(read.getKvs(0).getValue().equals(put.getValue())).isTrue();
            }
          }
        },
        Clusters.PATIENT,
        "--max-request-bytes=52428800");
  }

  /** One kind of client of the largest values. */
  private enum Client {
    WRITERS,
    PREVIOUS_VALUES,
    WATCHERS,
    LATE_WATCHERS,
    READERS,
    LISTS,
    TRANSACTIONS,
    DELETES,
    JSON,
    SMALLER_WRITERS;

    void addTo(Load load, ByteString value) {
      switch (this) {
        case WRITERS -> load.call(3, 1, i -> Load.put(i % KEYS, value));
        case PREVIOUS_VALUES -> load.call(4, 1, i -> Load.put(i % KEYS, value).setPrevKv(true));
        case WATCHERS -> load.watch(3, true, 0);
        case LATE_WATCHERS -> load.watch(3, true, 1);
        case READERS -> load.call(3, 1, i -> Load.get(i % KEYS));
        case LISTS -> load.call(2, 1, _ -> Load.list());
        case TRANSACTIONS -> load.call(3, 1, i -> Load.getAndPut(i % KEYS));
        case DELETES -> load.call(1, 1, i -> i % 4 == 0 ? Load.deleteAll() : Load.get(0));
        case JSON -> load.putJson(2, value.substring(0, value.size() / 10 * 7));
        case SMALLER_WRITERS ->
            load.call(6, 2, i -> Load.put(i % KEYS, value.substring(0, value.size() / 7)));
      }
    }
  }

  @Test
  @Tag("MEM-bound")
  void largestValuesWithTheirPreviousValuesFitTheDefaultHeap() {
    survives(512, 1, 50_000_000, List.of(Client.PREVIOUS_VALUES, Client.WATCHERS, Client.WRITERS));
  }

  static LongStream seeds() {
    return Seeds.of(LargeRequestTest.class, 1, 3);
  }

  /** Smaller heaps have less to spare, and their largest values take less time. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("MEM-bound")
  void noMixOfClientsWithTheLargestValuesExhaustsAHeap(long seed) {
    var random = new Random(new SplittableRandom(seed).nextLong());
    int heapMib = Tier.choose(256, 256 << random.nextInt(2));
    var clients = new ArrayList<>(List.of(Client.values()));
    clients.remove(Client.PREVIOUS_VALUES);
    Collections.shuffle(clients, random);
    clients.addFirst(Client.PREVIOUS_VALUES);
    int largest = Math.min(((heapMib - 11) << 20) / 10, MAX_REQUEST_BYTES - 1024);
    int bytes = random.nextBoolean() ? largest : random.nextInt(largest / 2, largest);
    survives(
        heapMib, seed % 2 == 0 ? 1 : 3, bytes, clients.subList(0, Tier.choose(6, clients.size())));
  }

  private static void survives(int heapMib, int members, int valueBytes, List<Client> clients) {
    System.out.printf(
        "%d members of %d MiB, values of %d bytes: %s%n", members, heapMib, valueBytes, clients);
    var value = Misbehavior.zeros(valueBytes);
    Clusters.with(
        // The generations of the distribution's member.jvm.
        Members.ofThisBuild(
            "-Xmx" + heapMib + "m",
            "-Xmn40m",
            "-XX:SurvivorRatio=2",
            "-XX:+ExitOnOutOfMemoryError"),
        members,
        cluster -> {
          try (var store = Store.connect(cluster.member(0).endpoint())) {
            store.put(Load.put(0, value));
          }
          try (var load = new Load(cluster.endpoints())) {
            clients.forEach(client -> client.addTo(load, value));
            load.awaitTransfers(
                Tier.choose(1, 5),
                20,
                () -> cluster.members().stream().allMatch(MemberProcess::isAlive));
          }
          assertThat(cluster.members()).allMatch(MemberProcess::isAlive);
          // The members replay the large entries of their WAL.
          cluster.members().forEach(MemberProcess::kill);
          cluster.startAll();
          cluster.members().forEach(m -> assertThat(m.logText()).doesNotContain("OutOfMemory"));
        },
        Clusters.PATIENT,
        "--max-request-bytes=" + MAX_REQUEST_BYTES);
  }

  private static void restart(MemberProcess member, Program program) {
    member.stop();
    member.become(program);
    member.start();
    member.awaitServing();
  }
}
