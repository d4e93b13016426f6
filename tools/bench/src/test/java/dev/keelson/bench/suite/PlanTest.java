package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class PlanTest {
  private static final List<Load> ALL = Plan.USUAL;

  @Test
  void longestMeasurementsThatFitAreChosen() {
    var plan = Plan.lasting(40, ALL, 2, 3);
    var longer = new Plan(ALL, 2, 3, plan.seconds() + 1);

    assertThat(plan.totalSeconds()).isLessThanOrEqualTo(40 * 60);
    assertThat(longer.totalSeconds()).isGreaterThan(40 * 60);
    assertThat(plan.seconds()).isGreaterThanOrEqualTo(3);
  }

  @Test
  void timeThatIsTooShortIsSaidWithTheLeast() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Plan.lasting(1, ALL, 2, 3))
        .withMessageMatching("--minutes 1 is too short for 3 rounds .* at least [0-9]+");
  }

  @Test
  void loadsThatNeedMuchSpaceOrOtherProgramsAreOptional() {
    assertThat(ALL).hasSize(20).doesNotContain(Load.LARGE, Load.NODES_10000, Load.SNAPSHOTS);
  }

  @Test
  void quickPlanTakesAMinute() {
    assertThat(new Plan(Plan.QUICK, 1, 1, Plan.QUICK_SECONDS).totalSeconds())
        .isLessThanOrEqualTo(60);
  }

  @Test
  void aStartIsMeasuredFromItsFirstSecond() {
    var plan = new Plan(ALL, 1, 1, 6);

    assertThat(plan.warmupSeconds(Load.PUT_1000_START)).isZero();
    assertThat(plan.measuredSeconds(Load.PUT_1000_START)).isEqualTo(18);
    assertThat(plan.warmupSeconds(Load.PUT)).isEqualTo(6);
    assertThat(plan.measuredSeconds(Load.PUT)).isEqualTo(6);
  }

  @Test
  void storesTakeTurnsInBeingTheFirst() {
    var stores = List.of(new Store("a", "a"), new Store("b", "b"));

    assertThat(Store.order(stores, 1)).extracting(Store::name).containsExactly("a", "b");
    assertThat(Store.order(stores, 2)).extracting(Store::name).containsExactly("b", "a");
    var three = List.of(new Store("a", "a"), new Store("b", "b"), new Store("c", "c"));
    assertThat(List.of(1, 2, 3))
        .extracting(round -> Store.order(three, round).getFirst().name())
        .containsExactly("a", "b", "c");
  }
}
