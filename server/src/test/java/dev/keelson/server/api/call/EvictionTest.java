package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("MEM-bound")
@Tag("safety")
class EvictionTest {
  private static final long MIB = 1 << 20;

  /** The default heap. Connections are closed above 260 MiB; responses have a share of 160. */
  private final MemoryBudget memoryBudget =
      new MemoryBudget(CallBudget.fitting(480 * MIB, 2 * MIB));

  private final List<String> closed = new ArrayList<>();

  private ClientAccount connect(String name) {
    return memoryBudget.open(name, () -> closed.add(name));
  }

  private ClientAccount connect(String name, Use use, long bytes) {
    var account = connect(name);
    account.reservation(use).set(bytes);
    return account;
  }

  private void passSeconds(int seconds) {
    for (long millis = 0; millis < seconds * 1_000L; millis += MemoryBudget.TICK_MILLIS) {
      memoryBudget.tick();
    }
  }

  @Test
  void veryLargeRequestsShareATenthOfTheBudgetUnlessOneIsAlone() {
    assertThat(memoryBudget.admitCall(33 * MIB, true)).isTrue();
    assertThat(memoryBudget.admitCall(9 * MIB, true)).isFalse();
    assertThat(memoryBudget.admitCall(2 * MIB, false)).isTrue();

    memoryBudget.releaseCall(33 * MIB);
    assertThat(memoryBudget.admitCall(16 * MIB, true)).isTrue();
    assertThat(memoryBudget.admitCall(16 * MIB, true)).isTrue();
    assertThat(memoryBudget.admitCall(16 * MIB, true)).isFalse();
  }

  @Test
  void veryLargeRequestIsRefusedWhileAnotherArrivesOrRuns() {
    var first = connect("first").reservation(Use.INPUT);
    var second = connect("second").reservation(Use.INPUT);
    assertThat(first.setRequest(40 * MIB)).isTrue();
    assertThat(second.setRequest(9 * MIB)).isFalse();
    assertThat(second.setRequest(2 * MIB)).isTrue();

    first.close();
    assertThat(memoryBudget.admitCall(40 * MIB, true)).isTrue();
    assertThat(second.setRequest(9 * MIB)).isFalse();

    memoryBudget.releaseCall(40 * MIB);
    assertThat(second.setRequest(40 * MIB)).isTrue();
  }

  @Test
  void refusedGrowthIsRefusedAgainUntilThereIsMemory() {
    var input = connect("sender").reservation(Use.INPUT);
    var evicted = connect("evicted").reservation(Use.INPUT);
    evicted.set(memoryBudget.limitBytes());

    assertThat(input.set(MIB)).isFalse();
    assertThat(input.set(MIB)).as("an earlier caller may have ignored the refusal").isFalse();

    evicted.close();
    assertThat(input.set(MIB)).isTrue();
  }

  @Test
  void veryLargeRequestNeedsMemoryForItsCopies() {
    connect("watches", Use.STATE, 230 * MIB);
    assertThat(memoryBudget.admitCall(40 * MIB, true)).isFalse();
    assertThat(memoryBudget.admitCall(20 * MIB, true)).isTrue();
  }

  @Test
  void unfinishedVeryLargeRequestIsClosedOnlyIfItBlocksAnother() {
    connect("stalled").reservation(Use.INPUT).setRequest(40 * MIB);
    connect("small", Use.INPUT, MIB);
    passSeconds(60);
    assertThat(closed).isEmpty();

    assertThat(connect("next").reservation(Use.INPUT).setRequest(40 * MIB)).isFalse();
    passSeconds(1);
    assertThat(closed).containsExactly("stalled");
  }

  @Test
  void backlogOfResponsesLeavesDirectMemory() {
    var unread = connect("unread").reservation(Use.OUTPUT);
    unread.set(50 * MIB);
    assertThat(memoryBudget.hasDirectMemory()).isTrue();
    unread.set(60 * MIB);
    assertThat(memoryBudget.hasDirectMemory()).isFalse();
  }

  @Test
  void largeResultIsExpectedUntilSmallOnesHaveFollowed() {
    memoryBudget.resultSeen(2 * MIB);
    memoryBudget.resultSeen(100);
    assertThat(memoryBudget.expectedResultBytes()).isGreaterThan(MIB);
    IntStream.range(0, 30).forEach(i -> memoryBudget.resultSeen(100));
    assertThat(memoryBudget.expectedResultBytes()).isZero();
  }

  @Test
  void largestRangeAndManyWatchersFitTogether() {
    connect("watches", Use.STATE, 60 * MIB);
    IntStream.range(0, 2_000).forEach(i -> connect("idle", Use.STATE, 13_000));
    connect("list", Use.OUTPUT, memoryBudget.maxOutboundBytes());
    passSeconds(60);

    assertThat(closed).isEmpty();
  }

  @Test
  void largestConnectionIsClosedWhileNoneIsStalled() {
    connect("watches", Use.STATE, 20 * MIB);
    passSeconds(60);
    var greedy = connect("greedy").reservation(Use.INPUT);

    assertThat(greedy.set(200 * MIB)).isTrue();
    assertThat(greedy.set(250 * MIB)).isFalse();
    assertThat(closed).containsExactly("greedy");
    assertThat(memoryBudget.evictions()).isEqualTo(1);
  }

  @Test
  void stalledConnectionsAreClosedBeforeALargerOneThatReads() {
    IntStream.range(0, 150).forEach(i -> connect("stalled", Use.INPUT, MIB));
    passSeconds(1);
    connect("list", Use.OUTPUT, 150 * MIB);

    assertThat(closed).containsOnly("stalled").hasSizeLessThan(150);
  }

  @Test
  void memoryThatIsAboutToBeReleasedClosesNoFurtherConnection() {
    connect("greedy", Use.INPUT, 310 * MIB);
    var other = connect("other");

    assertThat(other.reservation(Use.STATE).set(1_000)).isTrue();
    assertThat(other.reservation(Use.INPUT).set(MIB)).as("refused until the release").isFalse();
    assertThat(closed).containsExactly("greedy");
  }

  @Test
  void unreadResponsesAreToleratedUntilAnotherReadWaits() {
    connect("unread", Use.OUTPUT, 100 * MIB);
    var slow = connect("slow", Use.OUTPUT, 64 * MIB);
    passSeconds(60);
    assertThat(closed).isEmpty();

    var waiting = connect("waiting");
    assertThat(waiting.hasResponseMemory(MIB)).as("a moderate response").isTrue();
    assertThat(waiting.hasResponseMemory(50 * MIB)).isFalse();
    slow.sent(4 * MIB);
    passSeconds(1);

    assertThat(closed).containsExactly("unread");
  }

  @Test
  void clientIsNotBlamedForTheTimeThatItsResponseTakesToBuild() {
    var lister = connect("lister", Use.OUTPUT, 70_000);
    var building = lister.reservation(Use.BUILDING);
    building.set(160 * MIB);
    var waiting = connect("waiting");
    assertThat(waiting.hasResponseMemory(50 * MIB)).isFalse();
    passSeconds(60);

    building.close();
    lister.reservation(Use.OUTPUT).set(160 * MIB);
    assertThat(waiting.hasResponseMemory(50 * MIB)).isFalse();
    passSeconds(1);

    assertThat(closed).isEmpty();
  }

  @Test
  void waitingCallsLeaveTheShareOfRequestsToOthers() {
    var locks = connect("locks");
    for (int i = 0; i < 40; i++) {
      var lock = new CallMemory(locks);
      assertThat(lock.admitRequest(MIB, false)).isTrue();
      lock.park();
    }

    assertThat(new CallMemory(connect("writer")).admitRequest(64 * MIB, true)).isTrue();
  }

  @Test
  void smallRequestsPassWhileLargeOnesFillTheirShare() {
    while (new CallMemory(connect("large")).admitRequest(MIB, true)) {
      assertThat(closed).isEmpty();
    }

    assertThat(new CallMemory(connect("small")).admitRequest(1_000, true)).isTrue();
  }

  @Test
  void everythingIsReleasedInAnyOrder() {
    long seed = Seeds.one(EvictionTest.class);
    var random = new Random(seed);
    var accounts = IntStream.range(0, 20).mapToObj(i -> connect("c" + i)).toList();
    var uses = List.of(Use.values());
    var holdings = new ArrayList<MemoryReservation>();
    for (int i = 0; i < 200; i++) {
      holdings.add(
          accounts.get(random.nextInt(20)).reservation(uses.get(random.nextInt(uses.size()))));
    }
    for (int i = 0; i < 5_000; i++) {
      holdings.get(random.nextInt(200)).set(random.nextInt(1 << random.nextInt(1, 26)));
    }
    holdings.forEach(MemoryReservation::close);
    holdings.forEach(holding -> holding.set(MIB));

    assertThat(memoryBudget.usedBytes()).as("seed %d", seed).isZero();
    closed.clear();
    connect("greedy", Use.STATE, 261 * MIB);
    assertThat(closed).as("seed %d", seed).contains("greedy");
  }
}
