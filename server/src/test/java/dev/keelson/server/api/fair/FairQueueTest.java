package dev.keelson.server.api.fair;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.server.api.fair.FairQueue.Ticket;
import dev.keelson.server.state.auth.Client;
import dev.keelson.testing.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("safety")
class FairQueueTest {
  private static final int MAX_COST = 100;

  private final FairQueue<Item> queue = new FairQueue<>();

  private record Item(Flow flow, int number, long cost) {}

  static LongStream seeds() {
    return Seeds.of(FairQueueTest.class, 10);
  }

  static Flow flow(String client, String key, int connection) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return Flow.of(new Client(client, "127.0.0.1"), put, connection);
  }

  private Item add(Flow flow, int number, long cost) {
    var item = new Item(flow, number, cost);
    queue.add(flow, item, cost);
    return item;
  }

  private Item serve() {
    var ticket = queue.next();
    queue.finish(ticket, 0);
    return ticket.item();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void servesEachItemOnceInTheOrderOfItsFlowAndForgetsIdleFlows(long seed) {
    var random = new Random(seed);
    Map<Flow, ArrayDeque<Item>> model = new HashMap<>();
    var running = new ArrayList<Ticket<Item>>();
    int waiting = 0;
    for (int step = 0; step < 2_000 || waiting + running.size() > 0; step++) {
      int action = step < 2_000 ? random.nextInt(7) : 3 + random.nextInt(4);
      var key = ("/" + random.nextInt(3)).repeat(random.nextInt(6));
      var flow = flow("c" + random.nextInt(2), key, random.nextInt(2));
      var line = model.computeIfAbsent(flow, _ -> new ArrayDeque<>());
      if (action < 2) {
        line.add(add(flow, step, 1 + random.nextInt(MAX_COST)));
        waiting++;
      } else if (action == 2) {
        running.add(queue.start(flow, new Item(flow, step, 1), 1));
      } else if (action < 5 && waiting > 0) {
        var ticket = queue.next();
        assertThat(requireNonNull(model.get(ticket.item().flow)).poll()).isEqualTo(ticket.item());
        running.add(ticket);
        waiting--;
      } else if (!running.isEmpty()) {
        queue.finish(running.remove(random.nextInt(running.size())), random.nextInt(1_000));
      }
      assertThat(queue.size()).isEqualTo(waiting);
      assertThat(queue.hasWaiting(flow)).isEqualTo(!line.isEmpty());
    }
    assertThat(queue.nodes()).isZero();
  }

  /** The model gives each busy client the same cost, however it spreads its requests. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void busyClientsGetEqualSharesAndALightOneWaitsOneRoundAtMost(long seed) {
    var random = new Random(seed);
    int clients = 1 + random.nextInt(5);
    long[] served = new long[clients];
    for (int client = 0; client < clients; client++) {
      int spread = 1 + random.nextInt(30);
      long cost = random.nextLong(MAX_COST / 2, MAX_COST);
      for (int i = 0; i < 2 * spread; i++) {
        add(flow("c" + client, "/" + i % spread + "/k", i % spread), client, cost);
      }
    }
    int lightWaited = -1;
    for (int step = 0; step < 1_000; step++) {
      if (lightWaited < 0 && random.nextInt(10) == 0) {
        add(flow("light", "/0/k", 0), -1, 1);
        lightWaited = 0;
      }
      var ticket = queue.next();
      var item = ticket.item();
      long further = item.number < 0 ? 0 : random.nextInt(MAX_COST);
      queue.finish(ticket, further);
      if (item.number < 0) {
        lightWaited = -1;
        continue;
      }
      lightWaited += lightWaited < 0 ? 0 : 1;
      served[item.number] += item.cost + further;
      add(item.flow, item.number, item.cost);
      var totals = LongStream.of(served).summaryStatistics();
      assertThat(totals.getMax() - totals.getMin()).isLessThanOrEqualTo(2 * MAX_COST);
      // A round gives each client the largest cost, in up to four of the smallest items.
      // The client that has been charged most ties with the newcomer, and may pass with one item.
      assertThat(lightWaited).isLessThanOrEqualTo(4 * (clients - 1) + 1);
    }
  }

  @Test
  void aLightPrefixPassesAFloodOfManyNamespacesOnItsConnection() {
    for (int i = 0; i < 1_000; i++) {
      add(flow("", "/registry/pods/ns-" + i + "/pod", 1), i, 1);
    }
    serve();
    var light = add(flow("", "/registry/leases/kube-system/scheduler", 1), 0, 1);

    assertThat(List.of(serve(), serve())).contains(light);
  }

  @Test
  void newFlowsNeitherStarveAnOldOneNorAccumulate() {
    var old = flow("old", "k", 0);
    add(old, -1, MAX_COST);
    add(old, -1, MAX_COST);
    int oldServed = 0;
    for (int i = 0; i < 10; i++) {
      add(flow("first" + i, "k", 0), i, 1);
    }
    for (int i = 0; i < 20_000; i++) {
      var item = serve();
      oldServed += item.number < 0 ? 1 : 0;
      add(item.number < 0 ? old : flow("c" + i, "/" + i + "/k", i), item.number, item.cost);
    }

    assertThat(oldServed).isGreaterThan(20_000 / 11 / MAX_COST / 2);
    assertThat(queue.nodes()).isLessThanOrEqualTo(11 * 3);
  }

  @Test
  void sharesAreDividedAtEachLevel() {
    add(flow("a", "/x/k", 0), 0, 10);
    add(flow("b", "/x/k", 0), 0, 10);

    assertThat(queue.fitsShare(flow("a", "/x/k", 0), 50, 120)).isTrue();
    assertThat(queue.fitsShare(flow("a", "/x/k", 0), 51, 120)).isFalse();
    assertThat(queue.fitsShare(flow("a", "/y/k", 0), 30, 120)).isTrue();
    assertThat(queue.fitsShare(flow("a", "/y/k", 0), 31, 120)).isFalse();
    assertThat(queue.fitsShare(flow("c", "/x/k", 0), 40, 120)).isTrue();
    assertThat(queue.fitsShare(flow("c", "/x/k", 0), 41, 120)).isFalse();
  }
}
