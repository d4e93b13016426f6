package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.migrate.Checks.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A dry run tells what would not fit. */
class ChecksTest {
  private final FakeCluster source = new FakeCluster();

  private List<String> found(Level level, FakeCluster target) throws InterruptedException {
    return Checks.run(source, target).stream()
        .filter(finding -> finding.level() == level)
        .map(Checks.Finding::text)
        .toList();
  }

  @Test
  void aSoundSourceHasNoProblem() throws InterruptedException {
    long _ = source.put("a", "1", 0);

    assertThat(found(Level.PROBLEM, source.restored())).isEmpty();
    assertThat(found(Level.NOTE, new FakeCluster()))
        .containsExactly("the new cluster is not restored yet: it is empty");
  }

  @Test
  void eachProblemIsNamed() throws InterruptedException {
    source.version = "3.3.27";
    source.alarms.add(FakeCluster.full());
    FakeCluster target = source.restored();
    long _ = target.put("foreign", "x", 0);

    assertThat(found(Level.PROBLEM, target))
        .satisfiesExactly(
            version -> assertThat(version).contains("3.4 or newer"),
            alarm -> assertThat(alarm).contains("NOSPACE"),
            copy -> assertThat(copy).contains("it is not a copy"));
  }

  @Test
  void largeValuesNeedAnotherLimit() throws InterruptedException {
    long _ = source.put("large", "x".repeat(2_000_000), 0);

    assertThat(found(Level.NOTE, source.restored()))
        .containsExactly(
            "1 values exceed the default request size limit; the largest is \"large\" with"
                + " 2000000 bytes: use the old cluster's --max-request-bytes for the new members");
  }
}
