package dev.keelson.benchextra.results;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class VersionsTest {
  private static String commit(Shell shell, String file) throws Exception {
    String script =
        """
        git init -q && mkdir -p "$(dirname FILE)" && echo line >>FILE && git add FILE &&
        git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm Edit
        """;
    shell.output(script.replace("FILE", file));
    return shell.output("git rev-parse --short=12 HEAD").strip();
  }

  @Test
  void onlyCommitsWithTheSameProductCodeAndOneEtcdAreMixed(@TempDir Path root) throws Exception {
    var shell = new Shell(root);
    var versions = new Versions(shell);
    var first = Runs.origin(commit(shell, "server/src/main/A.java"), "3.7.5");
    commit(shell, "docs/results.md");
    var sameCode = Runs.origin(commit(shell, "server/src/test/ATest.java"), "3.7.5");

    versions.requireCurrent(first.commit());
    versions.requireSame(List.of(first, sameCode), "runs");

    var otherCode = Runs.origin(commit(shell, "server/src/main/A.java"), "3.7.5");
    assertThatIOException()
        .isThrownBy(() -> versions.requireSame(List.of(first, otherCode), "runs"))
        .withMessageContaining("cannot mix commits");
    assertThatIOException()
        .isThrownBy(() -> versions.requireCurrent(first.commit()))
        .withMessageContaining("./dev build");
    var unfetched = Runs.origin("ffffffffffff", "3.7.5");
    assertThatIOException()
        .isThrownBy(() -> versions.requireSame(List.of(first, unfetched), "runs"))
        .withMessageContaining("cannot find commit ffffffffffff of runs");
    var elsewhere = new Run.Origin(first.commit(), first.etcd(), Map.of(), "64 cores");
    assertThatIOException()
        .isThrownBy(() -> versions.requireSame(List.of(first, elsewhere), "runs"))
        .withMessageContaining("cannot mix machines");
    var otherEtcd = Runs.origin(first.commit(), "3.7.1");
    assertThatIOException()
        .isThrownBy(() -> versions.requireSame(List.of(first, otherEtcd), "runs"))
        .withMessageContaining("cannot mix etcd versions [3.7.5, 3.7.1]");
  }
}
