package dev.keelson.server.backup;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import com.google.common.io.ByteStreams;
import dev.keelson.api.timeline.LogPoint;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.state.timeline.StoreTimeline;
import dev.keelson.server.state.timeline.StoreTimeline.Relation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the newest full backup and the files of its {@link RestorePlan} are present and
 * intact. It reads a file again only if the listing shows a change, and needs no key. Used by the
 * writer's thread, except for {@link #checkedEpochSeconds} and {@link #isDamaged}.
 */
final class RestorabilityCheck {
  /** The file that still grows is read again at this average rate. */
  private static final long REREAD_BYTES_PER_SECOND = 256 << 10;

  /** Read errors count as damage after this many checks in a row. */
  private static final int READ_ATTEMPTS = 3;

  private final BackupPlace place;
  private final BackupSource source;
  private final StoreAccess store;
  private final Map<ChangesFile, Scanned> scans = new HashMap<>();

  private HeadCache heads;

  /** The files before the base, as they were listed when their heads were cached. */
  private List<Stored> earlier = List.of();

  private @Nullable BackupFile base;
  private @Nullable Stored verified;

  /** The digest of the last backup of this process, which a full location may have rejected. */
  private String lastDigestName = "";

  /** The number of the last change file before the base; 0 if another process wrote the base. */
  private int lastUnneeded;

  private long dueNanos;
  private int findingsInARow;
  private int readErrorsInARow;
  private volatile long checkedEpochSeconds;
  private volatile boolean damaged;

  private record Scanned(Stored stored, ChangesScan scan, long rereadNanos) {}

  RestorabilityCheck(ChangeStream.Context context) {
    this.place = context.place();
    this.source = context.source();
    this.store = context.store();
    this.heads = new HeadCache(place);
    this.dueNanos = source.clock().nanoTime();
  }

  /** When the files were last found intact; 0 if they were not checked, or cannot be. */
  long checkedEpochSeconds() {
    return checkedEpochSeconds;
  }

  /** True from a finding until a full backup has repaired it. */
  boolean isDamaged() {
    return damaged;
  }

  /** The findings since the last check that passed. */
  int findingsInARow() {
    return findingsInARow;
  }

  /** The numbers of a stream's files start again if all of them were deleted. */
  void streamOpened(ChangeStream stream) {
    if (stream.file().number() <= lastUnneeded) {
      lastUnneeded = 0;
      dueNanos = source.clock().nanoTime(); // the store may no longer have the lost changes
    }
  }

  /** Starts over, because another member may have written in the meantime. */
  void reset() {
    base = null;
    readErrorsInARow = 0;
    lastUnneeded = 0;
    damaged = false;
    checkedEpochSeconds = 0;
    dueNanos = source.clock().nanoTime();
  }

  /** After the clock was set back, the last backup that was written can be the first to expire. */
  void expired(BackupFile backup) {
    if (backup.equals(base)) {
      base = null;
    }
  }

  /** Records the digest of an encrypted backup, which cannot hold one that needs no key. */
  void recordDigest(BackupFile backup, String digest) throws IOException {
    lastDigestName = backup.digestName(digest);
    place.append(lastDigestName, new byte[0]);
  }

  /** Notes a full backup, which was verified when it was written, and the change file before it. */
  void written(BackupFile backup, ChangesFile before) throws IOException {
    base = backup;
    lastUnneeded = before.number();
    verified = BackupFile.list(place).get(backup);
    if (damaged
        && otherLog(ChangesFile.list(place, backup.stream()), backup.revision(), before)
            .isPresent()) {
      findingsInARow++;
      return;
    }
    damaged = false;
    checkedEpochSeconds = source.epochSeconds().getAsLong();
    if (findingsInARow > 0) {
      postpone(); // until there are changes to check
    }
  }

  /**
   * Returns new damage, if a check is due.
   *
   * @param backups those of the stream, the oldest first
   * @param paced follows the read of a full backup
   * @param progress follows the read of changes, which must be faster than their writer
   */
  Optional<Problem> runIfDue(
      ChangeStream stream, List<BackupFile> backups, ReadListener paced, ReadListener progress)
      throws IOException {
    boolean hasBase = base != null && base.stream().equals(stream.id());
    if (damaged || (backups.isEmpty() ? !hasBase : source.clock().nanoTime() - dueNanos < 0)) {
      return Optional.empty();
    }
    if (base == null || !hasBase) {
      base = backups.getLast();
      lastUnneeded = 0;
    } else if (!backups.isEmpty() && backups.getLast().revision() > base.revision()) {
      base = backups.getLast(); // its upload has failed, but has arrived nevertheless
    }
    var stored = BackupFile.list(place).get(base);
    var fault =
        stored != null && stored.equals(verified)
            ? Optional.<Problem>empty()
            : verify(base, stored, paced);
    verified = fault.isEmpty() ? stored : null;
    var problem =
        fault.filter(found -> !found.harmless()).isPresent()
            ? fault
            : checkChanges(stream, base.revision(), progress);
    postpone();
    if (problem.filter(Problem::isReadError).isPresent() && ++readErrorsInARow < READ_ATTEMPTS) {
      return Optional.empty();
    }
    readErrorsInARow = 0;
    damaged = problem.isPresent();
    findingsInARow = damaged ? findingsInARow + 1 : 0;
    if (!damaged) {
      checkedEpochSeconds = fault.isEmpty() ? source.epochSeconds().getAsLong() : 0;
    }
    return problem;
  }

  /** Checks only the newest backup, for a location that is too full for the regular check. */
  Optional<Problem> verifyNewest(List<BackupFile> backups, ReadListener reading)
      throws IOException {
    var stored = backups.isEmpty() ? null : BackupFile.list(place).get(backups.getLast());
    if (damaged || stored == null || stored.equals(verified)) {
      return Optional.empty();
    }
    var fault = verify(backups.getLast(), stored, reading);
    verified = fault.isEmpty() ? stored : null;
    var corruption = fault.filter(found -> !found.harmless() && !found.isReadError());
    damaged = corruption.isPresent();
    return corruption;
  }

  private void postpone() {
    dueNanos = source.clock().nanoTime() + TimeUnit.SECONDS.toNanos(place.pace().lookSeconds());
  }

  /** Whether a full backup matches its digest. Reads it, whatever earlier checks have found. */
  boolean isIntact(BackupFile backup, ReadListener reading) throws IOException {
    return verify(backup, BackupFile.list(place).get(backup), reading).isEmpty();
  }

  /** The problem is harmless if the backup is encrypted and has no recorded digest. */
  private Optional<Problem> verify(BackupFile backup, @Nullable Stored file, ReadListener reading)
      throws IOException {
    if (file == null) {
      return problem(backup.name(), "is missing");
    }
    var recorded = new ArrayList<String>();
    if (backup.encrypted()) {
      place.list(backup.digestName("")).forEach(digest -> recorded.add(digest.name()));
      if (lastDigestName.startsWith(backup.digestName(""))) {
        recorded.add(lastDigestName);
      }
      if (recorded.isEmpty()) {
        return Optional.of(new Problem(file.name(), "has no recorded digest", true));
      }
    }
    long hashedBytes = Math.max(0, file.bytes() - (backup.encrypted() ? 0 : SnapshotDigest.BYTES));
    try (var in = new ListenedInput(place.read(file.name()), reading.unchecked())) {
      var hashed = new HashingInputStream(Hashing.sha256(), ByteStreams.limit(in, hashedBytes));
      ByteStreams.exhaust(hashed);
      var digest = hashed.hash();
      boolean matches =
          backup.encrypted()
              ? recorded.contains(backup.digestName(digest.toString()))
              : Arrays.equals(digest.asBytes(), in.readNBytes(SnapshotDigest.BYTES + 1));
      return matches ? Optional.empty() : problem(file.name(), "is corrupt (its SHA-256 is wrong)");
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (IOException e) {
      return Optional.of(Problem.unusable(file.name(), e));
    }
  }

  /**
   * This writer began with the whole state of leases and users, so earlier files must supply only
   * the revisions. Its later parts hold differences, so all files since then must be intact. A file
   * that grows always begins with the whole state.
   */
  private Optional<Problem> checkChanges(ChangeStream stream, long revision, ReadListener progress)
      throws IOException {
    var listed = ChangesFile.list(place, stream.id());
    var current = stream.file();
    int inherited = place.filesGrow() ? current.number() - 1 : stream.lastInherited();
    Predicate<ChangesFile> isOwn =
        file -> file.writer() == current.writer() && file.number() > inherited;
    int first = Math.max(inherited, lastUnneeded) + 1;
    var own = listed.keySet().stream().filter(isOwn).map(ChangesFile::number).collect(toSet());
    if (!IntStream.rangeClosed(first, current.number()).allMatch(own::contains)) {
      return problem(current.name(), "or a file before it is missing");
    }
    var foreign = otherLog(listed, revision, current);
    if (foreign.isPresent()) {
      return foreign;
    }
    var plan = plan(listed, revision, current);
    var files = plan.files().stream().filter(file -> file.number() > lastUnneeded).toList();
    scans.keySet().retainAll(Set.copyOf(files));
    long reached = revision;
    boolean isStrict = false;
    var damage = Optional.<Problem>empty();
    for (int i = 0; i < files.size(); i++) {
      var file = files.get(i);
      isStrict |= isOwn.test(file);
      boolean followsLoss = damage.isPresent() || plan.afterGap().contains(file);
      // An idle cluster has any number of small files at one revision, which add nothing.
      if (!isStrict
          && !followsLoss
          && i + 2 < files.size()
          && files.get(i + 2).after() == file.after()
          && files.subList(i, i + 2).stream()
              .allMatch(each -> requireNonNull(listed.get(each)).bytes() < Replay.SPLIT_BYTES)) {
        continue;
      }
      boolean grows = place.filesGrow() && file.equals(current);
      var scan = scan(file, requireNonNull(listed.get(file)), grows, progress);
      boolean lacksStart =
          followsLoss && !isOwn.test(file) && !place.filesGrow() && scan.mayContinueRevision();
      if (file.after() > reached || (file.after() == reached && lacksStart)) {
        String gap = "follows changes that are missing after revision " + reached;
        return damage.or(() -> problem(file.name(), gap));
      }
      // A writer that is killed truncates its file. The next writer then repeats the lost part.
      damage = scan.problem(place.filesGrow() && !grows).filter(found -> !found.harmless());
      if (damage.isPresent() && (isStrict || damage.get().isReadError())) {
        scans.remove(file);
      }
      if (damage.isPresent() && isStrict) {
        return damage;
      }
      reached = grows ? Long.MAX_VALUE : Math.max(reached, scan.intactRevision());
    }
    return damage;
  }

  /**
   * Finds the upload of a copy of these disks that has arrived after its number was taken. A
   * restore refuses it, until a backup has a higher revision.
   */
  private Optional<Problem> otherLog(
      Map<ChangesFile, Stored> listed, long revision, ChangesFile current) throws IOException {
    var numbers = HashMultiset.create(listed.keySet().stream().map(ChangesFile::number).toList());
    var log = store.read(StoreTimeline::of);
    for (var file : plan(listed, revision, current).files()) {
      // Retention deletes its placeholder once it is the first file of the plan.
      if ((numbers.count(file.number()) > 1 || file.after() < revision)
          && heads
              .firstIfReadable(file)
              .filter(head -> head.hasPoint() && head.getRevision() >= revision)
              .filter(head -> isForeign(head.getPoint(), log))
              .isPresent()) {
        return problem(file.name(), "was written by a cluster that runs on a copy of these disks");
      }
    }
    return Optional.empty();
  }

  private static boolean isForeign(LogPoint point, StoreTimeline log) {
    return log.relationOf(point) == Relation.EXCLUDED
        || log.point().filter(own -> StoreTimeline.conflict(own, point)).isPresent();
  }

  private RestorePlan plan(Map<ChangesFile, Stored> listed, long revision, ChangesFile current) {
    var before = Maps.filterKeys(listed, file -> file.after() < revision && !file.equals(current));
    if (!earlier.equals(List.copyOf(before.values()))) {
      earlier = List.copyOf(before.values());
      heads = new HeadCache(place);
    }
    return RestorePlan.of(revision, List.copyOf(listed.keySet()), heads);
  }

  private ChangesScan scan(ChangesFile file, Stored stored, boolean grows, ReadListener progress)
      throws IOException {
    var known = scans.get(file);
    long now = source.clock().nanoTime();
    if (known != null && (known.stored.equals(stored) || (grows && now - known.rereadNanos < 0))) {
      return known.scan;
    }
    var scan = new ChangesScan(place, file, progress);
    scan.check(unused -> true);
    scans.put(
        file,
        new Scanned(
            stored,
            scan,
            now + TimeUnit.SECONDS.toNanos(stored.bytes() / REREAD_BYTES_PER_SECOND)));
    return scan;
  }

  private static Optional<Problem> problem(String file, String description) {
    return Optional.of(new Problem(file, description, false));
  }
}
