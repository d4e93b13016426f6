package dev.keelson.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** CI loses no test class when it divides them among lanes and shards. */
@Tag("full")
class TestSelectionTest {
  @Test
  void everyClassRunsOnceInTheGate() throws Exception {
    String recorded =
        """
        lane() { "${@:2}"; }
        step() { [[ $* != *group_tests* ]] || "${@:2}"; }
        with_docker() { "$@"; }
        java_tests() { tr , '\\n' <<<"$3"; }
        full_tier
        """;

    assertThat(lines(recorded))
        .hasSizeGreaterThan(500)
        .containsExactlyInAnyOrderElementsOf(lines("test_classes | as_test_list | tr , '\\n'"));
  }

  @Test
  void everyExtendedClassIsInOneShard() throws Exception {
    String shards = "printf '%s\\n' ${all_shards[@]} | grep ^extended-";

    assertThat(lines("for name in $(" + shards + "); do classes_of $name; done"))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(lines("extended_classes"));
  }

  private static List<String> lines(String script) throws Exception {
    return Shell.run(Repository.ROOT, ". .ci/selection.sh; . .ci/shards.sh; " + script)
        .lines()
        .toList();
  }
}
