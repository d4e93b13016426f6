package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.server.backup.BackedUpCluster.Setup;
import dev.keelson.server.model.RandomHistory;
import dev.keelson.server.model.StoreImage;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Uploads time out, and arrive at any later time, also after restarts and elections. */
@Tag("safety")
class LateUploadTest {
  private static final int EVENTS = 150;

  @TempDir private Path folder;

  private final List<Upload> inFlight = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private boolean timingOut;

  private record Upload(Path file, ByteString content) {
    void arrive() throws IOException {
      Files.write(file, content.toByteArray());
    }
  }

  static LongStream seeds() {
    return Seeds.of(LateUploadTest.class, 4, 40);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void lateUploadDoesNoHarm(long seed) throws IOException {
    var random = new Random(new SplittableRandom(seed).nextLong());
    var history = new RandomHistory(seed);
    var setup = new Setup(folder.resolve("bucket"), seed, 1_767_323_045, 100, true, false);
    try (var cluster = new BackedUpCluster(setup)) {
      cluster.save();
      cluster.afterAppend = file -> sent(file, timingOut && random.nextInt(3) == 0);
      timingOut = true;
      for (int event = 0; event < EVENTS; event++) {
        switch (random.nextInt(12)) {
          case 0 -> cluster.elect(random.nextInt(2));
          case 1 -> {
            var _ = cluster.restart(random.nextInt(2), false);
          }
          case 2 -> {
            if (!inFlight.isEmpty()) {
              inFlight.remove(random.nextInt(inFlight.size())).arrive();
            }
          }
          case 3, 4, 5, 6 -> save(cluster);
          default -> cluster.commit(history.next());
        }
      }
      timingOut = false;
      save(cluster);
      save(cluster);
    }
    for (Upload upload : inFlight.reversed()) {
      upload.arrive();
    }

    var place = new RecordingPlace(setup.directory(), true, _ -> {});
    var model = history.model();
    model.assertIsNewest(restore(place, new Wanted.Newest()));
    for (long revision = 1; revision <= model.last().revision(); revision++) {
      var image = restore(place, new Wanted.AtRevision(revision));
      model.assertKeys(image);
      assertThat(image.settings()).isEqualTo(model.settingsAt(revision).getLast());
    }
    assertThat(Coverage.of(place).problems()).isEmpty();
    assertThat(place.list(BackupFile.PREFIX)).as("no repair was needed").hasSize(1);
    assertThat(names).doesNotHaveDuplicates();
  }

  private static void save(BackedUpCluster cluster) {
    cluster.pass(1);
    cluster.save();
  }

  private void sent(ChangesFile file, boolean timesOut) {
    if (file.writer() != ChangesFile.PLACEHOLDER) {
      names.add(file.name());
    }
    if (timesOut) {
      Path path = folder.resolve("bucket").resolve(file.name());
      try {
        inFlight.add(new Upload(path, ByteString.copyFrom(Files.readAllBytes(path))));
        Files.delete(path);
        throw new IOException("gateway timeout");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private StoreImage restore(BackupPlace place, Wanted wanted) throws IOException {
    var temporary = new BackupDirectory(RecordingPlace.unsyncedDisk(), folder.resolve("copy"));
    var request = new SavedStore.Request(wanted, Optional.empty(), false);
    try (var saved = SavedStore.open(place, request, temporary)) {
      return StoreImage.of(saved);
    }
  }
}
