package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
import dev.keelson.machine.work.LowPriority;
import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.backup.BackupRole.CancelledException;
import dev.keelson.server.backup.Backups.Latest;
import dev.keelson.server.backup.ChangeStream.Outcome;
import dev.keelson.storage.mvcc.StoreContent;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves changes and full backups while this member is the writer. Used by the backup thread. */
final class BackupWriter {
  private static final Logger log = LoggerFactory.getLogger(BackupWriter.class);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Shorter pauses would cost more than they spread. */
  private static final long LEAST_PAUSE_NANOS = 5_000_000;

  /** A long read lets the threads that serve clients go first after this many bytes. */
  private static final long YIELD_BYTES = 64 << 10;

  /** A member that wrote this recently saves at its stop, even if it has a leader by then. */
  private static final long RECENT_NANOS = 30 * SECOND_NANOS;

  private final ChangeStream.Context context;
  private final BackupPlace place;
  private final BackupSource source;
  private final BackupHealth health;
  private final BackupRole role;
  private final CompactionHold hold;
  private final RestoreTrial trial;
  private final Consumer<Throwable> storeFailed;
  private final BackupSchedule schedule;
  private final RestorabilityCheck check;
  private final Retention retention;
  final BackupRequests requests = new BackupRequests();

  /** The streams of this cluster's timeline. */
  private final Set<String> ours = new HashSet<>();

  /** The streams of all timelines when this writer chose its own. */
  private Set<String> streamsAtChoice = Set.of();

  /** Opened in the present role: another member may have continued the stream before that. */
  private Optional<ChangeStream> changes = Optional.empty();

  private Optional<StreamChoice> choice = Optional.empty();
  private Optional<ChangeStream> lastUsed = Optional.empty();
  private long changesDueNanos;
  private long bytesSinceYield;

  // Other threads use these.
  private volatile String written = "";
  private volatile PartHead lastHead = PartHead.getDefaultInstance();
  private volatile boolean hasBackup = true;
  private volatile Latest latest = new Latest(0, 0);

  BackupWriter(
      ChangeStream.Context context,
      BackupRole role,
      CompactionHold hold,
      RestoreTrial trial,
      Consumer<Throwable> storeFailed) {
    this.context = context;
    this.place = context.place();
    this.source = context.source();
    this.health = context.health();
    this.role = role;
    this.hold = hold;
    this.trial = trial;
    this.storeFailed = storeFailed;
    this.schedule = new BackupSchedule(context.rule().intervalSeconds(), source);
    this.check = new RestorabilityCheck(context);
    this.retention = new Retention(context, check, ours);
  }

  String streamId() {
    return written;
  }

  BackupStatus status() {
    var head = lastHead;
    return written.isEmpty()
        ? BackupStatus.NONE
        : new BackupStatus(
            !hasBackup || check.isDamaged(),
            check.checkedEpochSeconds(),
            head.getTimeline(),
            head.getRolledBackFrom());
  }

  Latest latest() {
    return latest;
  }

  /** False while a backup awaits its retry, or the choice of a stream is open. */
  boolean isSettled() {
    return !schedule.isRetrying() && choice.isEmpty();
  }

  /** The next write reads the location again. */
  void closeStream() {
    changes = Optional.empty();
    choice = Optional.empty();
  }

  /** Starts over in a new role. */
  void reset() {
    closeStream();
    check.reset();
  }

  /** Another member writes, or none. */
  void suspend() {
    closeStream();
    written = "";
    schedule.cancelRetry();
  }

  /** Reports a failure. Returns whether the location was full, and something could be deleted. */
  boolean failed(Throwable cause) {
    health.failed();
    requests.fail(cause);
    if (cause instanceof EngineException) {
      storeFailed.accept(cause);
    }
    log.error("backup failed place={} reason={}", place, cause.toString());
    try {
      if (!(cause instanceof BackupPlace.FullException)) {
        return false;
      }
      ReadListener progress = unused -> health.progress();
      check.verifyNewest(backups(written::equals), progress).ifPresent(this::reportDamage);
      return retention.freeSpace(written, progress);
    } catch (IOException | RuntimeException | LinkageError e) {
      log.warn("failed to delete expired backups place={} reason={}", place, e.toString());
      return false;
    }
  }

  /** Does what is due; returns the nanoseconds until the next step. */
  long write() throws IOException {
    if (changes.isEmpty() && !openStream()) {
      return SECOND_NANOS / 10;
    }
    var listed = BackupFile.list(place);
    closeIfSuperseded(listed.keySet());
    if (!saveChanges()) {
      return SECOND_NANOS / 10;
    }
    var stream = changes.orElseThrow();
    var backups =
        backups(listed, ours::contains).stream()
            .filter(file -> file.stream().equals(stream.id()))
            .toList();
    hasBackup = !backups.isEmpty();
    long due = schedule.nanosUntilDue(backups);
    long untilChanges = place.pace().changesSeconds() * SECOND_NANOS;
    if (!hasBackup || due > 0 || schedule.isRetrying()) {
      check.runIfDue(stream, backups, this::pace, unused -> keepUp()).ifPresent(this::reportDamage);
    }
    boolean requested = requests.begin();
    if (!requested && due > 0 && !check.isDamaged()) {
      schedule.cancelRetry();
      return Math.min(due, untilChanges);
    }
    if (!requested && !schedule.mayStart(check.isDamaged())) {
      return untilChanges;
    }
    tryBackup(stream, hasBackup && !requested && !check.isDamaged());
    return SECOND_NANOS;
  }

  /**
   * A cluster on a copy of these disks leaves no file in this stream if it must start another one,
   * as with other keys. Its backup is then the only sign that the timeline has continued.
   */
  private void closeIfSuperseded(Set<BackupFile> listed) {
    if (listed.stream()
        .map(BackupFile::stream)
        .anyMatch(id -> !ours.contains(id) && !streamsAtChoice.contains(id))) {
      closeStream();
    }
  }

  private void reportDamage(Problem damage) {
    health.failedOnce();
    log.error(
        "backups are incomplete; writing a new full backup place={} reason={}",
        place,
        damage.line());
  }

  /** The backups of these streams. One from the future is not the latest: the clock was wrong. */
  List<BackupFile> backups(Predicate<String> streams) throws IOException {
    return backups(BackupFile.list(place), streams);
  }

  private List<BackupFile> backups(Map<BackupFile, Stored> found, Predicate<String> streams) {
    long limit = source.epochSeconds().getAsLong() + ChangeStream.SKEW_SECONDS;
    found.keySet().removeIf(file -> !streams.test(file.stream()));
    latest =
        found.entrySet().stream()
            .map(file -> new Latest(file.getKey().epochSeconds(), file.getValue().bytes()))
            .filter(file -> file.epochSeconds() <= limit)
            .max(Comparator.comparingLong(Latest::epochSeconds))
            .orElse(new Latest(0, 0));
    return List.copyOf(found.keySet());
  }

  /**
   * Writes the changes since the last call, into a new stream if the old one cannot continue.
   *
   * @return false if it is not known yet where they belong
   */
  private boolean saveChanges() throws IOException {
    if (changes.isEmpty() && !openStream()) {
      return false;
    }
    var stream = changes.orElseThrow();
    var outcome = append(stream);
    if (outcome == Outcome.COMPACTED || outcome == Outcome.DIVERGED) {
      health.failedOnce();
      log.warn(
          "backup history ends at revision {}; continuing with a new full backup place={}"
              + " reason={}",
          stream.revision(),
          place,
          outcome == Outcome.COMPACTED
              ? "a compaction removed changes that were not saved in time"
              : "the store was recovered or reset to an older state");
      outcome = append(ChangeStream.begin(context, stream.lastHead()));
    }
    return outcome == Outcome.SAVED;
  }

  private boolean openStream() throws IOException {
    var deciding = choice.isPresent() ? choice.get() : new StreamChoice(context, lastUsed);
    changes = deciding.open();
    choice = changes.isPresent() ? Optional.empty() : Optional.of(deciding);
    schedule.reset();
    changes.ifPresent(check::streamOpened);
    streamsAtChoice = deciding.allStreams();
    ours.clear();
    changes.map(deciding::streamsBefore).ifPresent(ours::addAll);
    return changes.isPresent();
  }

  private Outcome append(ChangeStream stream) throws IOException {
    if (!stream.id().equals(written)) {
      log.info("backups use a timeline place={} timeline={}", place, stream.timeline());
    }
    lastHead = stream.lastHead();
    written = stream.id();
    lastUsed = Optional.of(stream);
    ours.add(stream.id());
    changes = Optional.empty(); // stays empty if the stream fails
    var outcome = stream.append(false);
    changesDueNanos = source.clock().nanoTime() + place.pace().changesSeconds() * SECOND_NANOS;
    if (outcome == Outcome.SAVED) {
      changes = Optional.of(stream);
      hold.saved(stream.revision());
      health.saved(stream.revision());
    }
    return outcome;
  }

  /** Changes are still saved while full backups fail, as on a nearly full disk. */
  private void tryBackup(ChangeStream stream, boolean withTrial) throws CancelledException {
    try {
      role.requireWriter();
      // A member cannot read encrypted backups.
      if (withTrial && context.recipients().isEmpty()) {
        trial.runIfDue(stream.id(), latest.bytes(), source.epochSeconds().getAsLong(), this::pace);
      }
      if (requests.acceptRollback()) {
        stream.acceptRollback();
        saveChangesDuringBackup();
      }
      long begunNanos = source.clock().nanoTime();
      var lastFile = stream.file();
      stream.beginFile(); // the backup must not depend on an earlier file
      var backup = context.store().read(this::save);
      schedule.written(begunNanos, check.findingsInARow());
      hasBackup = true;
      check.written(backup, lastFile);
      requests.complete(backup.name());
      log.info("backup written place={} file={}", place, backup.name());
      retention.apply(backup, unused -> keepUp());
      var unused = backups(ours::contains);
    } catch (CancelledException e) {
      throw e;
    } catch (IOException | RuntimeException | LinkageError e) {
      schedule.retryAfter(failed(e) ? 1 : BackupSchedule.RETRY_SECONDS);
    }
  }

  private BackupFile save(StoreContent content) throws IOException {
    var store = context.store();
    var stream = changes.orElseThrow();
    var head = stream.headOf(content).toBuilder().setFormat(Parts.FORMAT).build();
    var image =
        store.guarded(EtcdImage.of(content, head, this::pace).encryptedTo(context.recipients()));
    var backup =
        new BackupFile(
            head.getBeforeEpochSeconds() - 1, content.revision(), stream.id(), image.isEncrypted());
    store.inLocation(() -> place.save(backup.name(), image, unused -> keepUp()));
    changes.ifPresent(ChangeStream::beginFile);
    if (backup.encrypted()) {
      store.inLocation(() -> check.recordDigest(backup, image.fileDigest()));
    }
    return backup;
  }

  private void pace(long bytes) throws IOException {
    bytesSinceYield += bytes;
    if (bytesSinceYield >= YIELD_BYTES) {
      bytesSinceYield = 0;
      LowPriority.letOthersRun();
    }
    long nanos = source.rate().read(bytes);
    role.requireUnchanged(nanos < LEAST_PAUSE_NANOS ? 0 : nanos);
    keepUp();
  }

  /** Saves changes during a full backup, which can take long. */
  private void keepUp() throws IOException {
    health.progress();
    role.requireUnchanged(0);
    if (requests.isUrgent.getAndSet(false) || source.clock().nanoTime() - changesDueNanos >= 0) {
      saveChangesDuringBackup();
    }
  }

  private void saveChangesDuringBackup() throws IOException {
    role.requireWriter();
    var outcome = append(changes.orElseThrow());
    if (outcome == Outcome.OVERTAKEN) {
      throw new CancelledException("another member has added to these backups");
    }
    if (outcome != Outcome.SAVED) {
      throw new IOException("a compaction removed changes that were not saved in time");
    }
  }

  void saveLastChanges() throws IOException {
    boolean wrote =
        lastUsed.isPresent() && source.clock().nanoTime() - changesDueNanos < RECENT_NANOS;
    // When all members stop, the role passes from one to the next, and then none has it.
    boolean isSaved = changes.isPresent() && changes.get().append(true) != Outcome.OVERTAKEN;
    if (!isSaved && (wrote || !role.canRelyOnLeader())) {
      var resumed = new StreamChoice(context, lastUsed).resume();
      if (resumed.isPresent()) {
        var unused = resumed.get().append(true);
      }
    }
  }
}
