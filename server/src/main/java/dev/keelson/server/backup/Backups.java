package dev.keelson.server.backup;

import dev.keelson.api.backup.PartHead;
import dev.keelson.api.console.Trial;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.backup.ChangeStream.Outcome;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.state.timeline.StoreTimeline;
import dev.keelson.storage.mvcc.StoreContent;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the store at intervals, and each change in between ("keelson-backup"). In a location that
 * the members share only the leader writes, and a new leader continues what it finds there. A
 * follower writes only if no other member uses its location.
 *
 * <p>No failure of a backup stops the member. It is logged, counted and retried.
 */
public final class Backups extends ReportingRound implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Backups.class);

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONGEST_RETRY_SECONDS = 60;

  /** A call that has blocked this long is the reason why a compaction has stopped waiting. */
  private static final long BLOCKED_NANOS = 20 * SECOND_NANOS;

  /** Shorter pauses would cost more than they spread. */
  private static final long LEAST_PAUSE_NANOS = 5_000_000;

  /** A leader has this many intervals of changes to show followers that it uses their location. */
  private static final int LEADER_HEAD_START = 3;

  /** A member that wrote this recently saves at its stop, even if it has a leader by then. */
  private static final long RECENT_NANOS = 30 * SECOND_NANOS;

  /** Listings in each interval of changes, while a follower's compaction waits for the leader. */
  private static final int LOOKS_WHILE_WAITING = 10;

  private final ServerConfig.Backup rule;
  private final BackupPlace place;
  private final BackupSource source;
  private final RestoreTrial trial;
  private final LocationWatch watch;
  private final BackupSchedule schedule;
  private final RestorabilityCheck check;
  private final BackupRequests requests = new BackupRequests();
  private final Worker worker;
  private final CompactionHold hold;
  private final BackupHealth health;
  private final StoreAccess store;
  private final ChangeStream.Context context;
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile Latest latest = new Latest(0, 0);
  private volatile boolean asked;
  private volatile Sharing sharing = Sharing.UNKNOWN;

  private Role role = new Role(false, 0);
  private long roleSinceNanos;
  private long lookDueNanos;

  /** Opened in the present role: another member may have continued the stream before that. */
  private Optional<ChangeStream> changes = Optional.empty();

  private Optional<StreamChoice> choice = Optional.empty();
  private Optional<ChangeStream> lastUsed = Optional.empty();
  private volatile String written = "";
  private volatile PartHead lastHead = PartHead.getDefaultInstance();
  private volatile boolean hasBackup = true;

  /** The streams of this cluster's timeline. */
  private final Set<String> ours = new HashSet<>();

  private final Map<ChangesFile, Integer> readErrors = new HashMap<>();

  private long changesDueNanos;

  /** A location that has never worked is probably misconfigured, and is retried slowly. */
  private long retrySeconds = LONGEST_RETRY_SECONDS;

  /**
   * The newest backup.
   *
   * @param epochSeconds when it was begun; 0 for none
   */
  public record Latest(long epochSeconds, long bytes) {}

  /** The term is 0 while this member neither leads nor follows. */
  private record Role(boolean leads, long term) {}

  /** What a follower knows about its location in the present term. */
  private enum Sharing {
    UNKNOWN,
    SHARED,
    EXCLUSIVE
  }

  /** The member is stopping, or it is no longer the one that writes. */
  private static final class CancelledException extends IOException {
    private static final long serialVersionUID = 1L;

    CancelledException(String why) {
      super(why);
    }
  }

  /**
   * Not started yet.
   *
   * @param place is closed with this
   * @param trial of the same place
   * @param failed is called if the member's own store turns out to be unreadable
   */
  public Backups(
      ServerConfig.Backup rule,
      BackupPlace place,
      BackupSource source,
      RestoreTrial trial,
      Consumer<Throwable> failed,
      Worker worker) {
    super(failed);
    this.rule = rule;
    this.place = place;
    this.source = source;
    this.trial = trial;
    this.worker = worker;
    this.hold = new CompactionHold(source.clock());
    this.health = new BackupHealth(source.clock(), source.epochSeconds());
    this.store = new StoreAccess(source.views());
    this.context = new ChangeStream.Context(place, source, store, health, rule);
    this.schedule = new BackupSchedule(rule.intervalSeconds(), source);
    this.check = new RestorabilityCheck(place, source);
    this.watch = new LocationWatch(context);
    this.lookDueNanos = source.clock().nanoTime();
  }

  public void start() {
    worker.start(this);
  }

  /** The ID in the names of the files that this member writes; empty while it writes none. */
  public String stream() {
    return written;
  }

  public BackupStatus status() {
    var head = lastHead;
    return written.isEmpty()
        ? BackupStatus.NONE
        : new BackupStatus(
            !hasBackup || check.isDamaged(),
            check.checkedEpochSeconds(),
            head.getTimeline(),
            head.getRolledBackFrom());
  }

  /** Writes a full backup, and returns its name. That is empty if this member is not a writer. */
  public CompletableFuture<String> request(boolean acceptRollback) {
    var file = requests.add(acceptRollback);
    asked = true;
    worker.wake();
    return file;
  }

  public Latest latest() {
    return latest;
  }

  /** Failed attempts to write a backup, to add changes, or to use the location at all. */
  public long failures() {
    return health.failures();
  }

  /** The epoch second since which backups fail or the location hangs; 0 while they work. */
  public long failingSinceEpochSeconds() {
    return health.failingSince();
  }

  /**
   * The time since this member last saved changes. 0 if it has no unsaved revision. If another
   * member does the saving, the time for which the location has lacked changes.
   */
  public double lastSavedChangeAgeSeconds() {
    if (source.leadsInTerm().getAsLong() == 0 && sharing != Sharing.EXCLUSIVE) {
      return watch.stalledSeconds();
    }
    try (var view = source.views().get()) {
      return health.savedAgeSeconds(view.revision());
    }
  }

  /** The newest backup was read this many times as a restore does. */
  public long trials() {
    return trial.passes();
  }

  /** Empty if this process has made no trial restore. */
  public Optional<Trial> lastTrial() {
    return trial.last();
  }

  /** The directory or bucket, as in the server log. */
  public String location() {
    return place.local("").map(path -> path.toAbsolutePath().toString()).orElse(place.toString());
  }

  public long failedTrials() {
    return trial.failures();
  }

  /**
   * Whether a compaction may remove the versions that it has given up. Followers wait too, because
   * the next leader must have the changes that the present one has not saved. Thread-safe.
   */
  public boolean letsGo(long compactRevision) {
    if (hold.request(compactRevision)) {
      asked = true;
      worker.wake();
    }
    boolean allowed = hold.allows(compactRevision);
    boolean overdue = hold.isUnsaved() && health.isBlockedFor(BLOCKED_NANOS);
    if (allowed && (overdue || health.isStalled())) {
      store.revokeInBackground();
    }
    return allowed;
  }

  @Override
  public long run() {
    asked = false;
    health.progress();
    try {
      long nanos = step();
      retrySeconds = 1;
      // Nothing has been written yet while the choice of a stream is open.
      if (!schedule.isRetrying() && choice.isEmpty() && health.recovered()) {
        log.info("backups have recovered place={}", place);
      }
      return nanos;
    } catch (CancelledException e) {
      requests.fail(e);
      log.info("backup cancelled place={} reason={}", place, e.getMessage());
      return SECOND_NANOS;
    } catch (IOException | RuntimeException | LinkageError e) {
      report(e);
      changes = Optional.empty();
      choice = Optional.empty();
      lookDueNanos = source.clock().nanoTime();
      hold.fallBehind();
      long seconds = makeRoom(e) || hold.isWaiting() ? 1 : retrySeconds;
      retrySeconds = Math.min(2 * retrySeconds, LONGEST_RETRY_SECONDS);
      return seconds * SECOND_NANOS;
    } finally {
      health.idle();
    }
  }

  private void report(Throwable cause) {
    health.failed();
    requests.fail(cause);
    if (cause instanceof EngineException) {
      failed(cause);
    }
    log.error("backup failed place={} reason={}", place, cause.toString());
  }

  /** Returns whether the failure was a full location, and something could be deleted. */
  private boolean makeRoom(Throwable failure) {
    try {
      // These passes can be a second apart, so their read errors do not add up.
      return failure instanceof BackupPlace.FullException
          && new Retention(place, rule, ours, new HashMap<>(), health::progress)
              .makeRoom(source.epochSeconds().getAsLong(), check);
    } catch (IOException | RuntimeException | LinkageError e) {
      log.warn("failed to delete expired backups place={} reason={}", place, e.toString());
      return false;
    }
  }

  /** Does what is due; returns the nanoseconds until the next step. */
  private long step() throws IOException {
    var present = presentRole();
    if (!present.equals(role)) {
      role = present;
      check.reset();
      roleSinceNanos = source.clock().nanoTime();
      lookDueNanos = roleSinceNanos;
      changes = Optional.empty();
      choice = Optional.empty();
      sharing = Sharing.UNKNOWN;
    }
    return role.leads || isOnlyWriter() ? write() : follow();
  }

  private Role presentRole() {
    long term = source.leadsInTerm().getAsLong();
    return term != 0 ? new Role(true, term) : new Role(false, source.followsInTerm().getAsLong());
  }

  /** Whether this follower has the location to itself. Its history would have gaps otherwise. */
  private boolean isOnlyWriter() throws IOException {
    long headStart = LEADER_HEAD_START * place.pace().changesSeconds() * SECOND_NANOS;
    if (sharing == Sharing.UNKNOWN && role.term != 0 && store.read(StoreTimeline::of).awaitsId()) {
      roleSinceNanos = source.clock().nanoTime(); // the leader cannot write yet either
    }
    if (role.term == 0
        || sharing == Sharing.SHARED
        || source.clock().nanoTime() - roleSinceNanos < headStart) {
      return false;
    }
    boolean shared =
        ChangesFile.list(place).stream().anyMatch(file -> source.disks().mayBePeer(file.writer()));
    sharing = shared ? Sharing.SHARED : Sharing.EXCLUSIVE;
    return !shared;
  }

  /** Watches what the leader writes, for the metrics and for compactions. */
  private long follow() throws IOException {
    changes = Optional.empty();
    choice = Optional.empty();
    written = "";
    schedule.cancelRetry();
    if ((role.term == 0 || sharing == Sharing.SHARED) && requests.begin()) {
      requests.complete("");
    }
    health.saved(-1);
    long now = source.clock().nanoTime();
    boolean looks = now - lookDueNanos >= 0;
    if (looks) {
      watch.look();
      var unused = backups(stream -> !watch.isForeign(stream));
      lookDueNanos = now + place.pace().lookSeconds() * SECOND_NANOS;
    }
    if (hold.isWaiting() || (looks && hold.isUnsaved())) {
      long applied = store.read(StoreContent::revision);
      hold.saved(watch.savedRevision().orElse(applied));
    }
    long whileWaiting = place.pace().changesSeconds() * SECOND_NANOS / LOOKS_WHILE_WAITING;
    return hold.isWaiting() ? whileWaiting : SECOND_NANOS;
  }

  private long write() throws IOException {
    watch.reset();
    if (!saveChanges()) {
      return SECOND_NANOS / LOOKS_WHILE_WAITING;
    }
    var stream = changes.orElseThrow();
    var backups =
        backups(ours::contains).stream().filter(file -> file.stream().equals(stream.id())).toList();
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

  private void reportDamage(Problem damage) {
    health.failedOnce();
    log.error(
        "backups are incomplete; writing a new full backup place={} reason={}",
        place,
        damage.line());
  }

  /** The backups of these streams. One from the future is not the latest: the clock was wrong. */
  private List<BackupFile> backups(Predicate<String> streams) throws IOException {
    long now = source.epochSeconds().getAsLong();
    var newest = new Latest(0, 0);
    var found = new ArrayList<BackupFile>();
    for (var stored : place.list(BackupFile.PREFIX)) {
      var backup = BackupFile.of(stored.name()).filter(file -> streams.test(file.stream()));
      backup.ifPresent(found::add);
      long time = backup.map(BackupFile::epochSeconds).orElse(0L);
      if (time > newest.epochSeconds && time <= now + ChangeStream.SKEW_SECONDS) {
        newest = new Latest(time, stored.bytes());
      }
    }
    latest = newest;
    return found;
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
      requireSameWriter();
      // A member cannot read encrypted backups.
      if (withTrial && rule.recipients().isEmpty()) {
        trial.runIfDue(stream.id(), latest.bytes(), source.epochSeconds().getAsLong(), this::pace);
      }
      if (requests.acceptRollback()) {
        stream.acceptRollback();
        saveChangesDuringBackup();
      }
      long begunNanos = source.clock().nanoTime();
      var lastFile = stream.file();
      stream.beginFile(); // the backup must not depend on an earlier file
      var backup = store.read(this::save);
      schedule.written(begunNanos, check.findingsInARow());
      hasBackup = true;
      check.written(backup, lastFile);
      requests.complete(backup.name());
      log.info("backup written place={} file={}", place, backup.name());
      new Retention(place, rule, ours, readErrors, this::keepUp).apply(backup);
      var unused = backups(ours::contains);
    } catch (CancelledException e) {
      throw e;
    } catch (IOException | RuntimeException | LinkageError e) {
      report(e);
      schedule.retryAfter(makeRoom(e) ? 1 : BackupSchedule.RETRY_SECONDS);
    }
  }

  private BackupFile save(StoreContent content) throws IOException {
    var stream = changes.orElseThrow();
    var head = stream.headOf(content).toBuilder().setFormat(Parts.FORMAT).build();
    var image =
        store.guarded(EtcdImage.of(content, head, this::pace).encryptedTo(rule.recipients()));
    var backup =
        new BackupFile(
            head.getBeforeEpochSeconds() - 1, content.revision(), stream.id(), image.isEncrypted());
    store.inLocation(() -> place.save(backup.name(), image, unused -> keepUp()));
    changes.ifPresent(ChangeStream::beginFile);
    return backup;
  }

  private void pace(long bytes) throws IOException {
    long nanos = source.rate().read(bytes);
    try {
      var unused = closing.await(nanos < LEAST_PAUSE_NANOS ? 0 : nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancelledException("the member is stopping");
    }
    keepUp();
  }

  /** Saves changes during a full backup, which can take long. */
  private void keepUp() throws IOException {
    health.progress();
    if (closing.getCount() == 0) {
      throw new CancelledException("the member is stopping");
    }
    if (!presentRole().equals(role)) {
      throw new CancelledException("the leader has changed");
    }
    if (asked || source.clock().nanoTime() - changesDueNanos >= 0) {
      asked = false;
      saveChangesDuringBackup();
    }
  }

  private void saveChangesDuringBackup() throws IOException {
    requireSameWriter();
    var outcome = append(changes.orElseThrow());
    if (outcome == Outcome.OVERTAKEN) {
      throw new CancelledException("another member has added to these backups");
    }
    if (outcome != Outcome.SAVED) {
      throw new IOException("a compaction removed changes that were not saved in time");
    }
  }

  private void requireSameWriter() throws IOException {
    if (!role.leads && !isOnlyWriter()) {
      throw new CancelledException("another member writes to this location");
    }
  }

  @Override
  public boolean hasWork() {
    return asked;
  }

  /** Saves the last changes: this may be the last time that the member runs. */
  @Override
  public void end() {
    health.progress();
    try (place) {
      var present = presentRole();
      boolean wrote =
          lastUsed.isPresent() && source.clock().nanoTime() - changesDueNanos < RECENT_NANOS;
      // When all members stop, the role passes from one to the next, and then none has it.
      boolean isSaved = changes.isPresent() && changes.get().append(true) != Outcome.OVERTAKEN;
      if (!isSaved && (wrote || present.leads || present.term == 0)) {
        var resumed = new StreamChoice(context, lastUsed).resume();
        if (resumed.isPresent()) {
          var unused = resumed.get().append(true);
        }
      }
    } catch (IOException | RuntimeException e) {
      log.warn("failed to save the last changes place={} reason={}", place, e.toString());
    } finally {
      health.idle();
    }
  }

  /**
   * Cancels a backup in progress. The worker decides how long to wait for a location that hangs.
   */
  @Override
  public void close() {
    closing.countDown();
    worker.close();
    if (health.isWorking()) {
      log.warn("stopping without waiting for the backup location place={}", place);
    }
    store.revoke();
  }
}
