package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each failed read gets its class, although the C library's texts are not in English. */
@Tag("DK-policy")
@Tag("full")
class ReadErrorTest {
  @TempDir private Path scratch;

  @Test
  void failuresAreClassifiedInAnyLanguage() throws Exception {
    Path root = Files.createDirectory(scratch.resolve("watched")).toRealPath();
    var process = SmallJvm.running(FailingReads.class, root.toString());
    process.command().addAll(0, List.of("sh", "-c", "ulimit -n 1000 && exec \"$@\"", "sh"));
    process.environment().put("LD_PRELOAD", WatchedProcess.compile("read-faults", scratch) + "");
    process.environment().put("READ_FAULTS_ROOT", root.toString());

    assertThat(WatchedProcess.run(process, scratch))
        .containsExactly(
            "scrub: unreadable",
            "checkpoint: unreadable",
            "checkpoint without links: none",
            "disk: unreadable",
            "verify: unreadable",
            "open: unreadable",
            "no descriptors: other",
            "write after a compaction: unreadable",
            "flush after a compaction: unreadable",
            "check after a compaction: unreadable",
            "scrub of a missing table: corrupt",
            "open with a missing table: corrupt");
  }
}
