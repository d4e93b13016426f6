package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EarlierCutOverTest {
  private final FakeCluster source = new FakeCluster();
  private FakeCluster target;
  private EarlierCutOver earlier;

  @BeforeEach
  void restore() {
    long _ = source.put("a", "1", 0);
    target = source.restored();
    earlier = new EarlierCutOver(source, target);
  }

  @Test
  void confirmationGrantsMissingLeasesAndRevokesNone()
      throws InterruptedException, MigrationException {
    source.leases.put(7L, 10L);
    source.alarms.add(Halt.ALARM);
    target.leases.put(8L, 10L);

    assertThat(earlier.isComplete(OptionalLong.empty())).isTrue();
    earlier.confirm(_ -> {}, Timing.REAL);

    assertThat(target.leases).containsOnlyKeys(7L, 8L);
  }

  @Test
  void targetThatIsBehindOrHaltedIsNotComplete() throws InterruptedException {
    long _ = source.put("b", "2", 0);
    source.alarms.add(Halt.ALARM);
    assertThat(earlier.isComplete(OptionalLong.empty())).isFalse();

    long _ = target.put("b", "2", 0);
    target.alarms.add(Halt.ALARM);
    assertThat(earlier.isComplete(OptionalLong.empty())).isFalse();
  }

  @Test
  void cutOverWithoutAnAlarmCountsUntilTheSourceChanges(@TempDir Path folder)
      throws InterruptedException, IOException {
    var note = new CutOverNote(folder.resolve("migrate.db"));
    assertThat(earlier.isComplete(note.revision())).isFalse();

    Files.writeString(folder.resolve("migrate.db.done"), "2\n");
    assertThat(earlier.isComplete(note.revision())).isTrue();

    long _ = source.put("b", "2", 0);
    long _ = target.put("b", "2", 0);
    assertThat(earlier.isComplete(note.revision())).isFalse();
  }
}
