package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.peer.Ping;
import dev.keelson.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes that fill the leader's links slow the cluster down, and do nothing else. */
@Tag("OV-shed")
@Tag("full")
@Tag("safety")
class NarrowLinkTest {
  private static final int WRITERS = 12;
  private static final long MILLI = 1_000_000;
  private static final long FAULT_AT = 4_000 * MILLI;
  private static final long DURATION = 12_000 * MILLI;

  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  @Test
  void leaderStays() {
    for (long seed : Seeds.of(NarrowLinkTest.class, 3, 100).toArray()) {
      assertThat(elections(seed, 3, Planted.NOTHING)).as("seed %d", seed).isZero();
      assertThat(elections(seed, 5, Planted.NOTHING)).as("seed %d, five members", seed).isZero();
    }
  }

  @Test
  void findsHeartbeatsThatWaitBehindEntries() {
    var shared =
        new Planted() {
          @Override
          public Network.Connection connection(Network.Connection sound) {
            return Network.Connection.DATA;
          }
        };

    assertThat(elections(1, 3, shared)).isPositive();
  }

  @Test
  void findsALeaderThatGivesUpOnEntriesInTransit() {
    var blind =
        new Planted() {
          @Override
          public Ping heard(Ping sound) {
            return sound.toBuilder().clearReceiving().build();
          }
        };

    assertThat(elections(1, 3, blind)).isPositive();
  }

  private static long elections(long seed, int members, Planted planted) {
    var settings =
        new Settings(
            members,
            Plan.draw(seed).settings().sizes(),
            new Settings.Speeds(MILLI, MILLI, 50_000, 0, 0),
            Map.of(),
            new Settings.Load(3, WRITERS, 0, 2, 100 * MILLI, 0, 0, 0, 0, 0, 0, 0, 0),
            new Settings.Tasks(1, 0, 0, 0, 0),
            FAULT_AT + DURATION + MILLI);
    var narrow = new Fault(FAULT_AT, Fault.Kind.NARROW, Fault.Victim.LEADER, 0, DURATION);
    var world = new World(new Plan(seed, settings, List.of(narrow)), planted);
    var terms = new ArrayList<Long>();
    for (long at : List.of(FAULT_AT, FAULT_AT + DURATION)) {
      world.timeline().plan(at, World.CLIENTS, () -> terms.add(highestTerm(world)));
    }
    world.run();
    return terms.getLast() - terms.getFirst();
  }

  private static long highestTerm(World world) {
    return world.members().stream()
        .flatMap(member -> member.life().stream())
        .mapToLong(life -> life.core().replica().status().term())
        .max()
        .orElseThrow();
  }
}
