package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.PartHead;
import dev.keelson.api.command.Command;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Change files grow with what has changed, however many leases and users the store has. */
class BackupGrowthTest {
  private static final int ROUNDS = 20;

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void oneGrantAndOneUserCostAFewHundredBytes(boolean likeBucket, boolean withPuts)
      throws IOException {
    try (var cluster =
        new BackedUpCluster(
            new BackedUpCluster.Setup(folder, 1, 1_767_323_045, 3, likeBucket, false))) {
      for (int i = 1; i <= 200; i++) {
        change(cluster, i, true);
      }
      save(cluster);
      save(cluster);
      var place = new RecordingPlace(folder, likeBucket, _ -> {});
      long before = bytes(place);
      for (int i = 1; i <= ROUNDS; i++) {
        change(cluster, 200 + i, withPuts);
        save(cluster);
      }

      assertThat((bytes(place) - before) / ROUNDS).isLessThan(600);
      try (var saved =
          SavedStore.open(
              place,
              new Wanted.Newest(),
              new BackupDirectory(RecordingPlace.unsyncedDisk(), folder))) {
        assertThat(saved.state(_ -> false).leases()).hasSize(200 + ROUNDS);
        assertThat(saved.state(_ -> false).users()).hasSize(200 + ROUNDS);
      }
    }
  }

  @Test
  void readerOfFormat3SeesAGapInsteadOfOutdatedUsers() throws IOException {
    var head = PartHead.newBuilder().setAfterRevision(5).setRevision(5).build();
    var content = PartContent.newBuilder();
    content.getStateDeltaBuilder().addChangesBuilder().setRevoked(1);
    var part = ByteBuffer.wrap(Parts.encode(head, content.build(), Recipients.NONE));
    var stored =
        PartContent.parseFrom(part.position(Parts.HEADER_BYTES + part.getInt(2 * Integer.BYTES)));

    assertThat(new ChangeCursor(5).accept(new PartReader.Part(head, stored))).isEmpty();
    assertThat(Parts.withoutGuard(stored)).isEqualTo(content.build());
  }

  private static void change(BackedUpCluster cluster, int number, boolean withPut) {
    var command = Command.newBuilder();
    command.getLeaseGrantBuilder().setLeaseId(number).setTtlSeconds(3_600);
    cluster.commit(command.build());
    command
        .getAuthBuilder()
        .getUserAddBuilder()
        .setName("user" + number)
        .setHashedPassword("aGFzaA==");
    cluster.commit(command.build());
    if (withPut) {
      command.getPutBuilder().setKey(ByteString.copyFromUtf8("key"));
      cluster.commit(command.build());
    }
  }

  private static void save(BackedUpCluster cluster) {
    cluster.pass(1);
    cluster.save();
  }

  private static long bytes(BackupPlace place) throws IOException {
    return place.list(ChangesFile.PREFIX).stream().mapToLong(BackupPlace.Stored::bytes).sum();
  }
}
