package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.backup.BackedUpCluster.Setup;
import dev.keelson.server.backup.BackedUpCluster.Written;
import dev.keelson.server.model.RandomHistory;
import dev.keelson.server.model.StoreImage;
import dev.keelson.server.model.StoreModel;
import dev.keelson.server.support.age.Identities;
import dev.keelson.server.support.age.Recipients;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random histories with backups on, and then deletes, truncates and corrupts random files.
 * Every restore must equal the model or refuse, no restore may refuse without a reason, and the
 * status must list exactly the revisions that can be restored.
 */
@Tag("full")
@Tag("safety")
class BackupModelTest {
  private static final long BEGIN = 1_767_323_045;
  private static final int EVENTS = 170;
  private static final int DAMAGE_ROUNDS = 3;
  private static final int TIMES = 12;

  @TempDir private Path folder;

  private final NavigableMap<Long, Integer> savedSteps = new TreeMap<>();

  /** Revisions whose state changes a member forgot by a restart before they were saved. */
  private final Set<Long> unjournaled = new HashSet<>();

  /** The number of bytes at the start of each damaged file that are still intact. */
  private final Map<String, Long> intactBytes = new HashMap<>();

  private final List<String> damages = new ArrayList<>();
  private Random random = new Random(0);
  private StoreModel model = new StoreModel();
  private List<Written> written = List.of();
  private List<String> names = List.of();
  private Recipients recipients = Recipients.NONE;
  private Identities identities = Identities.NONE;
  private boolean likeBucket;
  private boolean slowReads;
  private boolean hadOutage;
  private boolean forgotChanges;

  static LongStream seeds() {
    return Seeds.of(BackupModelTest.class, 4, 40);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyRestoreIsExactOrRefused(long seed) throws IOException {
    random = new Random(new SplittableRandom(~seed).nextLong());
    likeBucket = seed % 3 == 1;
    slowReads = seed % 4 == 2;
    if (seed % 7 == 3) {
      var key = AgeKey.generate(folder.resolve("key"));
      recipients = key.recipients();
      identities = key.identities();
    }
    try {
      runHistory(seed);
      var originals = new HashMap<String, byte[]>();
      for (String name : names) {
        originals.put(name, Files.readAllBytes(directory().resolve(name)));
      }
      check();
      for (int round = 0; round < DAMAGE_ROUNDS; round++) {
        for (int count = random.nextInt(1, 4); count > 0; count--) {
          damage();
        }
        check();
        for (String name : intactBytes.keySet()) {
          Files.write(directory().resolve(name), originals.get(name));
        }
        intactBytes.clear();
        damages.clear();
      }
    } catch (AssertionError | IOException | RuntimeException e) {
      throw new AssertionError("seed " + seed + " " + damages + ": " + e, e);
    }
  }

  private Path directory() {
    return folder.resolve("backups");
  }

  private BackupPlace place() {
    return new RecordingPlace(directory(), likeBucket, _ -> {}, identities);
  }

  private void runHistory(long seed) throws IOException {
    var history = new RandomHistory(seed);
    model = history.model();
    int keep = seed % 5 == 4 ? 2 : 100;
    var setup = new Setup(directory(), seed, BEGIN, keep, likeBucket, slowReads);
    try (var cluster = new BackedUpCluster(setup, recipients)) {
      save(cluster, 0);
      for (int event = 0; event < EVENTS; event++) {
        if (seed % 12 == 7 && event == 0) {
          cluster.commit(history.large(4, 1 << 20));
        }
        happen(cluster, history);
      }
      save(cluster, 60);
      written = cluster.written();
    }
    names = place().list("").stream().map(BackupPlace.Stored::name).sorted().toList();
  }

  private void happen(BackedUpCluster cluster, RandomHistory history) {
    int member = random.nextInt(BackedUpCluster.MEMBERS);
    int kind = random.nextInt(200);
    if (kind < 130) {
      cluster.commit(history.next());
    } else if (kind < 160) {
      save(cluster, random.nextInt(3));
    } else if (kind < 168) {
      save(cluster, 1);
      save(cluster, kind < 164 ? 60 : Setup.INTERVAL_SECONDS);
    } else if (kind < 182) {
      cluster.advance(member);
    } else if (kind < 186) {
      cluster.flush(member);
    } else if (kind < 192) {
      cluster.elect(member);
    } else if (kind < 199) {
      long flushed = cluster.restart(member, random.nextBoolean());
      long saved = cluster.written().getLast().part().head().getRevision();
      forgotChanges |= flushed > saved;
      LongStream.range(saved + 1, flushed).forEach(unjournaled::add);
    } else {
      // A compaction stops waiting for backups that hang.
      hadOutage = true;
      cluster.advance(member);
      cluster.pass(40);
      cluster.advance(member);
      cluster.elect(member);
    }
  }

  private void save(BackedUpCluster cluster, long afterSeconds) {
    cluster.pass(afterSeconds);
    cluster.save();
    savedSteps.put(cluster.now() + 1, model.steps().size() - 1);
  }

  private void damage() throws IOException {
    String prefix = random.nextInt(3) == 0 ? BackupFile.PREFIX : ChangesFile.PREFIX;
    var candidates = names.stream().filter(name -> name.startsWith(prefix)).toList();
    String name = candidates.get(random.nextInt(candidates.size()));
    if (intactBytes.containsKey(name)) {
      return;
    }
    Path file = directory().resolve(name);
    byte[] bytes = Files.readAllBytes(file);
    var ends = partsOf(name).stream().map(part -> part.part().end()).toList();
    int kind = random.nextInt(6);
    int at = random.nextInt(bytes.length);
    if (kind >= 4 && ends.size() > 1) {
      at = ends.get(random.nextInt(ends.size() - 1)).intValue();
      at += kind == 5 ? random.nextInt(Parts.HEADER_BYTES) : 0;
    }
    if (kind == 0) {
      at = 0;
      Files.delete(file);
    } else if (kind == 1 || kind == 4) {
      Files.write(file, Arrays.copyOf(bytes, at));
    } else {
      bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      Files.write(file, bytes);
    }
    intactBytes.put(name, (long) at);
    damages.add((kind == 0 ? "deleted " : kind % 3 == 1 ? "cut " : "flipped ") + name + "@" + at);
  }

  private List<Written> partsOf(String name) {
    return written.stream().filter(part -> part.part().file().name().equals(name)).toList();
  }

  private void check() throws IOException {
    var coverage = Coverage.of(place());
    if (damages.isEmpty()) {
      assertThat(coverage.histories()).hasSize(1);
      assertThat(coverage.spans()).hasSizeLessThanOrEqualTo(mostSpans());
    }
    for (String damage : damages) {
      if (damage.startsWith("flipped") && isInStreamWithBackup(damage.split("[ @]", -1)[1])) {
        assertThat(coverage.problems())
            .anyMatch(problem -> !problem.file().isEmpty() && damage.contains(problem.file()));
      }
    }
    var restored = new TreeSet<Long>();
    for (var history : coverage.histories()) {
      var id = Optional.of(history.id()).filter(_ -> coverage.histories().size() > 1);
      var listed =
          history.spans().stream()
              .flatMapToLong(s -> LongStream.rangeClosed(s.firstRevision(), s.lastRevision()))
              .boxed()
              .toList();
      var found = checkRevisions(id);
      assertThat(found).as("the restorable revisions").isEqualTo(new TreeSet<>(listed));
      restored.addAll(found);
    }
    assertThat(restored).as("revisions whose files are intact").containsAll(intactRevisions());
    if (coverage.histories().size() == 1) {
      checkNewest();
      for (int i = 0; i < TIMES; i++) {
        var times = List.copyOf(savedSteps.keySet());
        checkTime(times.get(random.nextInt(times.size())) + random.nextInt(-1, 2));
      }
    }
  }

  /** Only lost changes may cut the history. */
  private int mostSpans() {
    return hadOutage ? Integer.MAX_VALUE : 1 + unjournaled.size();
  }

  private boolean isInStreamWithBackup(String name) {
    return ChangesFile.of(name)
        .map(
            file ->
                names.stream()
                    .filter(other -> other.contains(file.stream() + ".db"))
                    .anyMatch(other -> Files.exists(directory().resolve(other))))
        .orElse(true);
  }

  private Optional<StoreImage> restore(Wanted wanted, Optional<String> history) throws IOException {
    var temporary = new BackupDirectory(RecordingPlace.unsyncedDisk(), folder.resolve("copy"));
    SavedStore saved;
    try {
      saved = SavedStore.open(place(), new SavedStore.Request(wanted, history, false), temporary);
    } catch (IOException e) {
      assertThat(e).message().containsAnyOf(" lacks ", " is not in ");
      return Optional.empty();
    }
    try (saved) {
      var image = StoreImage.of(saved);
      model.assertKeys(image);
      assertSettings(image);
      return Optional.of(image);
    }
  }

  private void assertSettings(StoreImage image) {
    var valid = model.settingsAt(image.revision());
    var found = image.settings();
    if (!unjournaled.contains(image.revision())) {
      assertThat(found).as("the state at revision %d", image.revision()).isIn(valid);
      return;
    }
    // An alarm, or a lease without keys, leaves no trace if it ended before it was saved.
    assertThat(valid)
        .anySatisfy(
            expected -> {
              assertThat(found.auth()).isEqualTo(expected.auth());
              for (long lease : image.leasesWithKeys()) {
                assertThat(found.leases().get(lease)).isEqualTo(expected.leases().get(lease));
              }
            });
  }

  private Set<Long> checkRevisions(Optional<String> history) throws IOException {
    var found = new TreeSet<Long>();
    for (long revision = 0; revision <= model.last().revision() + 1; revision++) {
      var image = restore(new Wanted.AtRevision(revision), history);
      if (image.isPresent()) {
        found.add(revision);
        assertThat(image.get().revision()).isEqualTo(revision);
        if (damages.isEmpty() && !hadOutage && !forgotChanges) {
          assertThat(image.get().settings())
              .as("the last state at revision %d", revision)
              .isEqualTo(model.settingsAt(revision).getLast());
        }
      }
    }
    return found;
  }

  /** Each intact backup, and the changes after it up to the first damaged part. */
  private Set<Long> intactRevisions() {
    var intact = new HashSet<Long>();
    for (String name : names) {
      var backup = BackupFile.of(name).filter(_ -> !intactBytes.containsKey(name));
      if (backup.isPresent()) {
        long last = backup.get().revision();
        for (Written each : written) {
          var part = each.part();
          if (part.file().stream().equals(backup.get().stream())
              && part.head().getRevision() >= backup.get().revision()) {
            if (part.end() > intactBytes.getOrDefault(part.file().name(), Long.MAX_VALUE)
                || (intactBytes.containsKey(part.file().name())
                    && part.file().after() < last
                    && last == backup.get().revision())) {
              break;
            }
            last = Math.max(last, part.head().getRevision());
          }
        }
        LongStream.rangeClosed(backup.get().revision(), last).forEach(intact::add);
      }
    }
    intact.removeAll(unjournaled);
    return intact;
  }

  /** A success must not be older than any part or backup that is still whole. */
  private void checkNewest() throws IOException {
    var image = restore(new Wanted.Newest(), Optional.empty());
    if (damages.isEmpty()) {
      model.assertIsNewest(image.orElseThrow());
    }
    if (image.isEmpty()) {
      return;
    }
    var steps = model.steps();
    for (Written each : written) {
      var part = each.part();
      String name = part.file().name();
      if (names.contains(name) && part.end() <= intactBytes.getOrDefault(name, Long.MAX_VALUE)) {
        assertThat(image.get().revision()).isGreaterThanOrEqualTo(part.head().getRevision());
        if (!slowReads && steps.get(each.step()).revision() == image.get().revision()) {
          assertThat(steps.subList(each.step(), steps.size()))
              .as("the newest state, given %s", part)
              .anyMatch(step -> step.settings().equals(image.get().settings()));
        }
      }
    }
  }

  /** A success holds what was saved last before that second, and nothing later. */
  private void checkTime(long second) throws IOException {
    var image = restore(new Wanted.AtTime(Instant.ofEpochSecond(second)), Optional.empty());
    var saved = savedSteps.floorEntry(second);
    if (image.isEmpty()) {
      boolean wasSaved = savedSteps.containsKey(second) && hasPartAt(second);
      assertThat(damages.isEmpty() && !hadOutage && wasSaved).as("refusal at %d", second).isFalse();
      return;
    }
    var steps = model.steps();
    int newest = saved.getValue();
    for (Written part : written) { // a member also saves when it stops
      if (part.part().head().getBeforeEpochSeconds() <= second) {
        newest = Math.max(newest, part.step());
      }
    }
    var earlier = savedSteps.lowerEntry(saved.getKey());
    int oldest = damages.isEmpty() ? newest : earlier == null ? 0 : earlier.getValue();
    assertThat(image.get().revision())
        .as("the revision at second %d", second)
        .isBetween(steps.get(oldest).revision(), steps.get(newest).revision());
    assertThat(steps.subList(damages.isEmpty() && !slowReads ? newest : 0, newest + 1))
        .as("the state at second %d", second)
        .anyMatch(step -> step.settings().equals(image.get().settings()));
  }

  /** Whether a part of that second exists, and a backup before it. */
  private boolean hasPartAt(long second) {
    return written.stream().anyMatch(part -> part.part().head().getBeforeEpochSeconds() == second)
        && names.stream()
            .flatMap(name -> BackupFile.of(name).stream())
            .anyMatch(backup -> backup.beforeEpochSeconds() <= second);
  }
}
