package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.recipe.AcknowledgedQueue;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Prints the cost of draining an acknowledged queue on one member, as medians of alternating
 * rounds: {@code ./dev test system-tests QueueBenchmark}.
 */
@Timeout(1_800)
class QueueBenchmark {
  private static final int ROUNDS = Integer.getInteger("rounds", 3);
  private static final int BACKLOG = Integer.getInteger("backlog", 500);

  @Test
  void costOfAnElement() throws Exception {
    try (var cluster = ProcessCluster.start(Programs.underTest(), 1, List.of())) {
      drain(cluster.member(0), 8, 5_000); // warms up
      for (int consumers : List.of(1, 8, 32)) {
        var small = new ArrayList<Cost>();
        var large = new ArrayList<Cost>();
        for (int round = 0; round < ROUNDS; round++) {
          small.add(drain(cluster.member(0), consumers, BACKLOG));
          large.add(drain(cluster.member(0), consumers, 10 * BACKLOG));
        }
        for (var costs : List.of(small, large)) {
          costs.sort(Comparator.comparingLong(Cost::memberCpuMicros));
          System.out.println(consumers + " consumers: " + costs.get(ROUNDS / 2));
        }
      }
    }
  }

  /** For one element. Only the Raft entries include adding it. */
  private record Cost(int backlog, long memberCpuMicros, long elapsedMicros, double raftEntries) {}

  private static Cost drain(MemberProcess member, int consumers, int backlog) throws Exception {
    String name = UUID.randomUUID().toString();
    var process = ProcessHandle.of(member.pid()).orElseThrow();
    try (var client = KeelsonClient.connect(member.endpoint())) {
      long index = client.maintenance().status(member.endpoint()).raftIndex();
      var queue = new AcknowledgedQueue<>(client, name, Codec.UTF8);
      repeat(
          backlog,
          16,
          () ->
              () -> {
                queue.add("x".repeat(256));
                return true;
              });
      Duration cpu = process.info().totalCpuDuration().orElseThrow();
      long began = System.nanoTime();
      repeat(
          backlog,
          consumers,
          () -> {
            var own = new AcknowledgedQueue<>(client, name, Codec.UTF8);
            return () -> {
              own.take().acknowledge();
              return true;
            };
          });
      assertThat(queue.size()).isZero();
      return new Cost(
          backlog,
          process.info().totalCpuDuration().orElseThrow().minus(cpu).toNanos() / 1_000 / backlog,
          (System.nanoTime() - began) / 1_000 / backlog,
          (double) (client.maintenance().status(member.endpoint()).raftIndex() - index) / backlog);
    }
  }

  private static void repeat(int times, int threads, Supplier<Callable<Boolean>> actions)
      throws Exception {
    var left = new AtomicInteger(times);
    Callable<Boolean> worker =
        () -> {
          var action = actions.get();
          while (left.getAndDecrement() > 0) {
            action.call();
          }
          return true;
        };
    try (var pool = Executors.newFixedThreadPool(threads)) {
      for (var done : pool.invokeAll(Collections.nCopies(threads, worker))) {
        done.get();
      }
    }
  }
}
