package dev.keelson.testkit.soak;

import dev.keelson.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** Kills, pauses and isolates members, as the seed determines. */
final class Trouble {
  private static final int LONGEST_MILLIS = 2_500;

  private final EmbeddedCluster cluster;
  private final Random random;
  private final List<String> made = new ArrayList<>();

  Trouble(EmbeddedCluster cluster, long seed) {
    this.cluster = cluster;
    this.random = new Random(seed);
  }

  /** Causes faults for this long, and leaves the cluster whole. */
  void make(Duration length) {
    long end = System.nanoTime() + length.toNanos();
    do {
      strike(random.nextInt(3) == 0 ? cluster.leader().orElse(0) : random.nextInt(cluster.size()));
      if (random.nextInt(5) == 0) {
        strike(random.nextInt(cluster.size())); // perhaps a second one: then there is no leader
      }
      pause(LONGEST_MILLIS);
      cluster.restore();
      pause(LONGEST_MILLIS / 4);
    } while (System.nanoTime() - end < 0);
  }

  private void strike(int member) {
    int kind = random.nextInt(6);
    made.add(List.of("kill", "restart", "stop", "pause", "isolate", "deafen").get(kind) + member);
    switch (kind) {
      case 0 -> cluster.kill(member);
      case 1 -> {
        cluster.kill(member);
        cluster.restart(member);
      }
      case 2 -> cluster.stop(member);
      case 3 -> cluster.pause(member);
      case 4 -> cluster.isolate(member);
      default -> {
        for (int other = 0; other < cluster.size(); other++) {
          if (other != member) {
            cluster.cut(other, member);
          }
        }
      }
    }
  }

  private void pause(int mostMillis) {
    LockSupport.parkNanos(Duration.ofMillis(random.nextInt(mostMillis)).toNanos());
  }

  /** The faults in order. */
  List<String> made() {
    return List.copyOf(made);
  }
}
