package dev.keelson.server.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.keelson.api.backup.PartHead;
import dev.keelson.etcd.store.ChangeConsumer;
import dev.keelson.etcd.store.StoreState;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.admin.RevisionBump;
import dev.keelson.server.backup.FaultyLocation.Fault;
import dev.keelson.server.backup.OperatedCluster.Member;
import dev.keelson.server.bootstrap.restore.StoreOrigin;
import dev.keelson.server.model.StoreImage;
import dev.keelson.server.model.StoreModel.Step;
import dev.keelson.server.support.age.Identities;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * An operator runs clusters on one backup location: restores with and without a raised revision,
 * starts disk copies, forces recoveries, sets clocks, forgets flags and mounts, and stops or kills
 * members, while the {@link FaultyLocation} fills up or misbehaves. Every restore must equal the
 * model of its timeline or refuse, and a cluster whose members report no problem must be
 * restorable.
 */
public final class OperatorModel implements OperatedCluster.Site {
  private static final int MAX_CLUSTERS = 3;

  /** They come last, because a restore of an earlier state cannot be exact without its files. */
  private static final int DAMAGES = 4;

  private static final List<Long> CLOCK_ERRORS =
      List.of(0L, 0L, -40L, -600L, 30L * 86_400, -30L * 86_400);

  private final Random random;
  private final ManualClock clock = new ManualClock(1);
  private final Path scratch;
  private final Function<Identities, BackupPlace> location;
  private final Recipients recipients;
  private final Identities identities;
  private final List<OperatedCluster> running = new ArrayList<>();

  /** The parts in the location, in the order of each timeline's log. */
  private final Map<String, List<Saved>> saved = new TreeMap<>();

  /** The timelines that have received a late upload of another cluster. */
  private final Set<String> takenLate = new HashSet<>();

  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> events = new ArrayList<>();
  private final FaultyLocation faults;
  private boolean hasEncrypted;

  private record Saved(OperatedCluster cluster, int step, PartHead head, long sentNanos) {
    boolean isAfter(Saved other) {
      int order = Long.compare(head.getPoint().getIndex(), other.head.getPoint().getIndex());
      return order > 0 || (order == 0 && sentNanos > other.sentNanos);
    }

    boolean excludes(Saved other) {
      long index = Math.min(head.getPoint().getIndex(), other.head.getPoint().getIndex());
      return !cluster.hasEntry(other.cluster, index);
    }

    Step state() {
      return cluster.model().steps().get(step);
    }

    long time() {
      return head.getBeforeEpochSeconds();
    }
  }

  /** What a restore returned. */
  private record Result(StoreImage image, StoreState beside, String timeline)
      implements StoreOrigin {
    @Override
    public long revision() {
      return image.revision();
    }

    @Override
    public long compactedRevision() {
      return image.compacted();
    }

    @Override
    public void changes(ChangeConsumer consumer) throws IOException {
      for (var change : image.changes()) {
        consumer.change(change);
      }
    }

    @Override
    public StoreState state(LongPredicate hasKeys) {
      return beside;
    }

    Step step() {
      return new Step(image.revision(), image.compacted(), image.settings());
    }
  }

  /** Each call of {@code location} opens the same place, which is empty at first. */
  public OperatorModel(long seed, Path scratch, Function<Identities, BackupPlace> location)
      throws IOException {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.scratch = scratch;
    this.location = location;
    var key = AgeKey.generate(scratch.resolve("key"));
    this.recipients = seed % 3 == 0 ? key.recipients() : Recipients.NONE;
    this.identities = key.identities();
    this.faults =
        new FaultyLocation(
            random, () -> location.apply(identities), temporary(), this::sending, this::count);
  }

  /** Returns how often each kind of check was made. */
  public Map<String, Integer> run(int actions) throws IOException {
    return run(actions, true);
  }

  /** Without {@code disturbs}, no member is killed, and the location only fills up. */
  Map<String, Integer> run(int actions, boolean disturbs) throws IOException {
    running.add(OperatedCluster.bootstrap(this));
    try {
      for (int i = 0; i < actions; i++) {
        act(running.get(random.nextInt(running.size())));
        if (disturbs) {
          disturb();
        }
      }
      for (int i = 0; i < DAMAGES; i++) {
        damage(any(running));
      }
      if (disturbs) {
        corruptAndFill();
      }
      running.forEach(OperatedCluster::close);
      for (String timeline : saved.keySet()) {
        var _ = check(new Wanted.Newest(), Optional.of(timeline));
      }
    } catch (AssertionError | IOException | RuntimeException e) {
      throw new AssertionError(e + "\nafter " + events, e);
    }
    return counts;
  }

  private void act(OperatedCluster cluster) throws IOException {
    var member = cluster.members.get(random.nextInt(cluster.members.size()));
    int kind = random.nextInt(100);
    events.add(kind + "@" + running.indexOf(cluster));
    if (kind < 34) {
      IntStream.range(0, random.nextInt(1, 5)).forEach(_ -> cluster.write());
      pass(random.nextInt(3));
    } else if (kind < 42) {
      pass(kind < 38 ? 60 : OperatedCluster.INTERVAL_SECONDS);
    } else if (kind < 49) {
      failOver(cluster, member);
    } else if (kind < 54) {
      cluster.clockError = CLOCK_ERRORS.get(random.nextInt(CLOCK_ERRORS.size()));
      pass(2);
      cluster.clockError = random.nextBoolean() ? 0 : cluster.clockError;
    } else if (kind < 59) {
      member.hasKey = random.nextInt(3) > 0;
      member.hasMount = random.nextInt(3) > 0;
      member.restart();
    } else if (kind < 62 || (!faults.works() && kind < 64)) {
      faults.set(faults.works() && random.nextInt(4) > 0 ? Fault.FULL : Fault.NONE);
    } else if (kind < 66) {
      stop(cluster);
    } else if (kind < 71) {
      var raise = OptionalLong.of(1_000L * random.nextInt(2));
      add(
          cluster.copied(
              random.nextInt(3) * random.nextInt(8), kind < 69 ? OptionalLong.empty() : raise));
    } else if (kind < 78) {
      checkProtection(cluster);
    } else if (!saved.isEmpty()) {
      restore(kind < 85);
    }
  }

  private void disturb() throws IOException {
    int kind = random.nextInt(100);
    if (kind < 4) {
      events.add("crash");
      any(any(running).members).crash();
    } else if (kind < 14) {
      faults.deliver();
    } else if (kind < 22) {
      var kinds = List.of(Fault.QUOTA, Fault.LISTINGS, Fault.TIMEOUTS);
      var fault = faults.works() ? any(kinds) : Fault.NONE;
      events.add(fault.name());
      faults.set(fault);
    } else if (kind < 24 && faults.canDelayUploads()) {
      copyDuringUpload(any(running));
    }
  }

  /** A disk copy continues the stream while an upload of the original is in flight. */
  private void copyDuringUpload(OperatedCluster original) throws IOException {
    events.add("copy during an upload");
    var copy = original.copied(0, OptionalLong.empty());
    IntStream.range(0, random.nextInt(1, 8)).forEach(_ -> original.write());
    faults.saveLate(original.leader());
    copy.leader().save();
    add(copy);
  }

  /** The old leader saves once more before it learns of the new one. */
  private void failOver(OperatedCluster cluster, Member next) {
    var former = cluster.leader();
    cluster.elect(next.number);
    if (random.nextBoolean()) {
      cluster.write();
      next.save();
      former.save();
      former.save();
    }
    cluster.members.forEach(Member::catchUp);
  }

  private void add(OperatedCluster cluster) throws IOException {
    if (running.size() == MAX_CLUSTERS || random.nextInt(3) == 0) {
      running.remove(random.nextInt(running.size())).close();
    }
    running.add(cluster);
    pass(1);
  }

  private void pass(long seconds) {
    clock.advance(TimeUnit.SECONDS.toNanos(seconds));
    for (var cluster : running) {
      cluster.members.forEach(Member::catchUp);
      cluster.members.forEach(Member::save);
    }
  }

  /** Returns whether all members say that backups work. */
  private boolean settle(OperatedCluster cluster) throws IOException {
    try (var place = location.apply(identities)) {
      for (int round = 0; round < 4; round++) {
        pass(place.pace().lookSeconds());
      }
    }
    return cluster.members.stream().noneMatch(Member::reportsProblem);
  }

  private void checkProtection(OperatedCluster cluster) throws IOException {
    // A location that misses no revision is noticed only after three minutes.
    long revision = cluster.model().last().revision();
    for (int i = 0; i < 100 && cluster.model().last().revision() == revision; i++) {
      cluster.write();
    }
    if (!settle(cluster)) {
      count("reported problems");
    } else if (cluster.members.stream().anyMatch(member -> member.hasMount)) {
      requireNewest(cluster);
      checkUndo(cluster);
    }
  }

  /** A writer that reports no problem after the loss of any file can restore its newest state. */
  private void damage(OperatedCluster cluster) throws IOException {
    faults.set(Fault.NONE);
    faults.deliver();
    for (int i = random.nextInt(6); i > 0; i--) {
      cluster.write();
      pass(1);
    }
    pass(60);
    if (!settle(cluster)
        || !cluster.members.stream().allMatch(member -> member.hasMount && member.hasKey)) {
      return;
    }
    if (faults.hasOtherLog) {
      pass(OperatedCluster.INTERVAL_SECONDS); // its repairs may have backed off
      pass(60);
    }
    try (var place = location.apply(identities)) {
      var stream =
          Timelines.read(place, _ -> {})
              .find(cluster.leader().backups.stream())
              .orElseThrow()
              .newestFirst()
              .getFirst();
      String name =
          random.nextInt(4) == 0
              ? stream.backups().getLast().name()
              : any(stream.changes().reversed().stream().limit(5).toList()).name();
      String how = any(List.of("delete", "flip", "truncate"));
      events.add(how + " " + name);
      boolean isBackup = BackupFile.of(name).isPresent();
      if (isBackup && cluster.leader().backups.status().checkedEpochSeconds() == 0) {
        count("unchecked backups");
        return;
      }
      faults.hasLostFile =
          isBackup
              ? how.equals("delete") || !(place instanceof RecordingPlace)
              : !place.filesGrow();
      if (place instanceof RecordingPlace) {
        BackupRepairTest.damage(Path.of(place.toString(), name), how);
      } else {
        place.delete(name);
      }
    }
    pass(60);
    assertThat(settle(cluster)).as("the backups are repaired").isTrue();
    assertThat(faults.restoresNewest(cluster.leader(), true))
        .as("the check fails if the newest restore does")
        .isTrue();
    requireNewest(cluster);
    faults.hasLostFile = false;
    count("repairs");
  }

  /** Newer backups become corrupt while the members are down, and expire in a full location. */
  private void corruptAndFill() throws IOException {
    try (var place = location.apply(identities)) {
      if (!(place instanceof RecordingPlace)) {
        return;
      }
      var streams = new HashSet<String>();
      for (var file : BackupFile.list(place).keySet()) {
        if (!streams.add(file.stream()) && random.nextInt(4) > 0) {
          events.add("flip " + file.name());
          BackupRepairTest.damage(Path.of(place.toString(), file.name()), "flip");
          for (var digest : place.list(file.digestName(""))) {
            if (random.nextBoolean()) { // as if an earlier release had written the backup
              place.delete(digest.name());
            }
          }
        }
      }
    }
    running.forEach(each -> each.members.forEach(Member::crash));
    faults.set(Fault.FULL);
    for (int round = 0; round < 2 * OperatedCluster.KEPT_INTERVALS; round++) {
      pass(OperatedCluster.INTERVAL_SECONDS);
    }
  }

  /** Clients of any cluster may still run, with the revisions that they have seen. */
  private long bump(long restored) throws IOException {
    try (var place = location.apply(Identities.NONE)) {
      long bump = new RevisionBump(1_000_000, IssuedRevisions.in(place).highest()).from(restored);
      for (var timeline : SavedTimeline.list(place)) {
        assertThat(restored + bump)
            .as("the next fencing token")
            .isGreaterThan(last(timeline.id()).cluster.model().last().revision());
      }
      return bump;
    }
  }

  /** The leadership passes on while the members stop. */
  private void stop(OperatedCluster cluster) throws IOException {
    boolean works =
        settle(cluster)
            && faults.works()
            && cluster.members.stream().allMatch(member -> member.hasMount && member.hasKey);
    cluster.write();
    if (random.nextBoolean()) {
      var former = cluster.leader();
      cluster.elect((former.number + 1) % cluster.members.size());
      former.catchUp();
      former.save();
      cluster.leader().leadsInTerm = 0;
    }
    cluster.members.forEach(Member::restart);
    if (works) {
      requireNewest(cluster);
    }
    cluster.start();
  }

  private String timelineOf(OperatedCluster cluster) {
    return saved.entrySet().stream()
        .filter(timeline -> timeline.getValue().getLast().cluster.equals(cluster))
        .max(
            Comparator.comparingLong(
                timeline -> timeline.getValue().getLast().head.getPoint().getIndex()))
        .orElseThrow(() -> new AssertionError("the cluster has saved nothing"))
        .getKey();
  }

  private void requireNewest(OperatedCluster cluster) throws IOException {
    var result = open(new Wanted.Newest(), Optional.of(timelineOf(cluster)));
    cluster.model().assertIsNewest(result.image);
    assertThat(result.step()).isEqualTo(cluster.model().last());
    count("complete restores");
  }

  private void checkUndo(OperatedCluster cluster) throws IOException {
    try (var place = location.apply(identities)) {
      for (var candidate : SavedRevisions.candidates(place)) {
        long shared = candidate.lastSharedWith(cluster.leader().backups.stream());
        if (shared >= candidate.firstRevision()) {
          try (var revisions =
              candidate.open(candidate.firstRevision(), temporary(), _ -> {}).orElseThrow()) {
            long _ =
                revisions.read(
                    0,
                    shared,
                    change -> assertThat(change).matches(cluster.model()::has),
                    () -> false);
            count("histories for undo");
          }
        }
      }
    }
  }

  private void restore(boolean starts) throws IOException {
    String timeline = any(List.copyOf(saved.keySet()));
    var part = any(any(List.copyOf(saved.values())));
    var wanted =
        switch (random.nextInt(3)) {
          case 0 -> new Wanted.Newest();
          case 1 -> new Wanted.AtRevision(part.head.getRevision() - random.nextInt(2));
          default -> new Wanted.AtTime(Instant.ofEpochSecond(part.time() + random.nextInt(2)));
        };
    var result = check(wanted, Optional.of(timeline).filter(_ -> random.nextInt(3) > 0));
    if (starts && result.isPresent()) {
      var source = last(result.get().timeline).cluster;
      var steps = source.model().steps();
      var image = result.get().image;
      int step =
          IntStream.range(0, steps.size())
              .filter(
                  at ->
                      steps.get(at).revision() == image.revision()
                          && steps.get(at).settings().equals(image.settings()))
              .max()
              .orElseThrow();
      add(source.restored(step, result.get(), random.nextInt(2) == 0 ? 0 : bump(image.revision())));
    }
  }

  private Optional<Result> check(Wanted wanted, Optional<String> timeline) throws IOException {
    events.add(wanted + " of " + timeline);
    Result result;
    try {
      result = open(wanted, timeline);
    } catch (IOException e) {
      assertThat(e)
          .message()
          .containsAnyOf(
              " lacks ", " is not in ", "--timeline=ID", "more than once", "there are no backups");
      count("refusals");
      return Optional.empty();
    }
    // Without an ID, the result must be right for each cluster that could be meant.
    for (String meant : timeline.map(Set::of).orElse(saved.keySet())) {
      if (timeline.isPresent() || meant.equals(result.timeline) || isListed(meant)) {
        checkAgainst(meant, wanted, result, timeline.isPresent() || meant.equals(result.timeline));
      }
    }
    count("exact restores");
    return Optional.of(result);
  }

  private boolean isListed(String timeline) throws IOException {
    try (var place = location.apply(identities)) {
      return SavedTimeline.list(place).stream().anyMatch(listed -> listed.id().equals(timeline));
    }
  }

  private void checkAgainst(String timeline, Wanted wanted, Result result, boolean isSelected) {
    var parts = requireNonNull(saved.get(timeline));
    var model = parts.getLast().cluster.model();
    switch (wanted) {
      case Wanted.Newest() -> assertThat(result.step()).isEqualTo(parts.getLast().state());
      case Wanted.AtRevision(long revision) -> {
        assertThat(result.revision()).isEqualTo(revision);
        isSelected |=
            parts.getFirst().head.getRevision() <= revision
                && revision <= parts.getLast().head.getRevision();
      }
      case Wanted.AtTime(var time) -> {
        long second = time.getEpochSecond();
        for (int i = 1; i < parts.size(); i++) {
          var before = parts.get(i - 1);
          long after = parts.get(i).time();
          if (before.time() <= second && second < after && after - before.time() <= 60) {
            assertThat(result.step()).as("the state at %d", second).isEqualTo(before.state());
          }
        }
      }
    }
    if (isSelected) {
      model.assertKeys(result.image);
      assertThat(result.image.settings()).isIn(model.settingsAt(result.revision()));
    }
  }

  private Result open(Wanted wanted, Optional<String> timeline) throws IOException {
    try (var place = location.apply(identities);
        var store =
            SavedStore.open(place, new SavedStore.Request(wanted, timeline, false), temporary())) {
      var image = StoreImage.of(store);
      return new Result(image, store.state(image.leasesWithKeys()::contains), store.timeline());
    }
  }

  private BackupDirectory temporary() {
    return new BackupDirectory(RecordingPlace.unsyncedDisk(), scratch);
  }

  private Saved last(String timeline) {
    return requireNonNull(saved.get(timeline)).getLast();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  @Override
  public BackupPlace placeOf(Member member) {
    if (!member.hasMount) {
      return new BackupDirectory(
          RecordingPlace.unsyncedDisk(), scratch.resolve("local" + random.nextLong()));
    }
    return faults.of(member, location.apply(Identities.NONE));
  }

  private Runnable sending(Member member, PartHead head) {
    var part = new Saved(member.cluster(), member.step(), head, clock.nanoTime());
    return () -> arrived(part, clock.nanoTime() > part.sentNanos);
  }

  private void arrived(Saved part, boolean isLate) {
    var parts = saved.computeIfAbsent(part.head.getTimeline().getId(), _ -> new ArrayList<>());
    boolean continuesPlain = !parts.isEmpty() && parts.getLast().head.getRecipientsId() == 0;
    assertThat(part.head.getRecipientsId() != 0 || continuesPlain || !hasEncrypted || isLate)
        .as("plain files stay out of encrypted backups")
        .isTrue();
    hasEncrypted |= part.head.getRecipientsId() != 0;
    if (parts.isEmpty()) {
      count("timelines");
      assertThat(Maps.filterKeys(saved, id -> !takenLate.contains(id)).values())
          .as("a cluster leaves its timeline only if another one took it")
          .noneMatch(
              other -> !isLate && !other.isEmpty() && other.getLast().cluster.equals(part.cluster));
    }
    if (isLate && parts.stream().anyMatch(part::excludes)) {
      faults.hasOtherLog = true;
      takenLate.add(part.head.getTimeline().getId());
      return; // no restore may return it
    }
    int at = parts.size();
    while (at > 0 && parts.get(at - 1).isAfter(part)) {
      at--;
    }
    if (at == parts.size() || isLate) {
      parts.add(at, part);
    }
  }

  @Override
  public Random random() {
    return random;
  }

  @Override
  public ManualClock clock() {
    return clock;
  }

  @Override
  public Recipients recipients() {
    return recipients;
  }

  @Override
  public Path scratch() {
    return scratch;
  }
}
