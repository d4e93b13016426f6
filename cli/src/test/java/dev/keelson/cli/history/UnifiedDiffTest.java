package dev.keelson.cli.history;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnifiedDiffTest {
  @Test
  void changedLineHasThreeLinesOfContext() {
    assertThat(UnifiedDiff.of("a\nb\nc\nd\ne\nf\n", "a\nb\nc\nd\nE\nf\n"))
        .containsExactly("@@ -2,5 +2,5 @@", " b", " c", " d", "-e", "+E", " f");
  }

  @Test
  void addedFinalLineFeedIsShown() {
    assertThat(UnifiedDiff.of("a", "a\n")).containsExactly("@@ -1,1 +1,2 @@", " a", "+");
    assertThat(UnifiedDiff.of("a", "a")).isEmpty();
  }

  @Test
  void largeUnrelatedTextsAreReplacedWhole() {
    String before = IntStream.range(0, 50_000).mapToObj(i -> "a" + i + "\n").collect(joining());

    assertThat(UnifiedDiff.of("same\n" + before, "same\n" + before.replace('a', 'b')))
        .hasSize(100_003)
        .startsWith("@@ -1,50001 +1,50001 @@", "-same");
  }
}
