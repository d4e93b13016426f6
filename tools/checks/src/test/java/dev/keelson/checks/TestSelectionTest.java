package dev.keelson.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** CI loses no test class when it divides or selects them. */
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

  @Test
  void errorProneSkipsOnlyTestsThatPassedItInTheNewestRelease(@TempDir Path clone)
      throws Exception {
    String print = ". $ROOT/.ci/selection.sh; released_test_sources";
    Shell.run(
        clone,
        """
        git init -q && mkdir -p m/src/test/java/p tools/system-tests/released
        touch pom.xml m/src/test/java/p/{Old,Edited}.java && git add -A
        git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm first
        git rev-parse HEAD >tools/system-tests/released/releases.txt
        echo text | tee m/src/test/java/p/{Edited,New}.java
        """);
    String pattern = Shell.run(clone, print).strip();

    assertThat(List.of("test/java/p/Old", "test/java/p/Edited", "test/java/p/New", "main/java/p/A"))
        .filteredOn(file -> ("/m/src/" + file + ".java").matches(pattern))
        .containsExactly("test/java/p/Old");
    assertThat(Shell.run(clone, "echo '<errorprone.version>' >pom.xml; " + print))
        .isEqualTo("none\n");
  }

  private static List<String> lines(String script) throws Exception {
    return Shell.run(Repository.ROOT, ". .ci/selection.sh; . .ci/shards.sh; " + script)
        .lines()
        .toList();
  }
}
