package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.server.backup.BackedUpCluster.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The outline must agree with {@link Coverage}, which reads every file. */
class BackupOutlineTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 1, 2, 4, 5, 7})
  void spansEndWhereAChangeFileIsMissing(int missing) throws IOException {
    try (var cluster =
        new BackedUpCluster(new Setup(directory, 0, 1_767_323_045, 100, true, false))) {
      cluster.save();
      for (int i = 0; i < 8; i++) {
        var command = Command.newBuilder();
        command.getPutBuilder().setKey(ByteString.copyFromUtf8("k" + i));
        cluster.commit(command.build());
        cluster.pass(i == 4 ? 2 * BackupMember.HOUR : 10);
        cluster.save();
      }
    }
    var place = new BackupDirectory(RecordingPlace.unsyncedDisk(), directory);
    if (missing >= 0) {
      place.delete(ChangesFile.list(place).get(missing).name());
    }

    var outline = BackupOutline.of(place).getSpansList();

    assertThat(outline.stream().mapToInt(span -> span.getFullBackups()).sum()).isEqualTo(2);
    assertThat(
            outline.stream().map(span -> List.of(span.getFirstRevision(), span.getLastRevision())))
        .containsExactlyElementsOf(
            Coverage.of(place).spans().stream()
                .map(span -> List.of(span.firstRevision(), span.lastRevision()))
                .toList());
  }
}
