package dev.keelson.server.backup;

import dev.keelson.api.console.Trial;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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

  /** Listings in each interval of changes, while a follower's compaction waits for the leader. */
  private static final int LOOKS_WHILE_WAITING = 10;

  private final BackupPlace place;
  private final BackupSource source;
  private final RestoreTrial trial;
  private final Worker worker;
  private final CompactionHold hold;
  private final BackupHealth health;
  private final StoreAccess store;
  private final BackupRole role;
  private final LocationWatch watch;
  private final BackupWriter writer;
  private long lookDueNanos;

  /** A location that has never worked is probably misconfigured, and is retried slowly. */
  private long retrySeconds = LONGEST_RETRY_SECONDS;

  /**
   * The newest backup.
   *
   * @param epochSeconds when it was begun; 0 for none
   */
  public record Latest(long epochSeconds, long bytes) {}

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
    this.place = place;
    this.source = source;
    this.trial = trial;
    this.worker = worker;
    this.hold = new CompactionHold(source.clock());
    this.health = new BackupHealth(source.clock(), source.epochSeconds());
    this.store = new StoreAccess(source.views());
    var context = new ChangeStream.Context(place, source, store, health, rule);
    this.role = new BackupRole(context);
    this.watch = new LocationWatch(context);
    this.writer = new BackupWriter(context, role, hold, trial, this::failed);
    this.lookDueNanos = source.clock().nanoTime();
  }

  public void start() {
    worker.start(this);
  }

  /** The ID in the names of the files that this member writes; empty while it writes none. */
  public String stream() {
    return writer.streamId();
  }

  public BackupStatus status() {
    return writer.status();
  }

  /** Writes a full backup, and returns its name. That is empty if this member is not a writer. */
  public CompletableFuture<String> request(boolean acceptRollback) {
    var file = writer.requests.add(acceptRollback);
    writer.requests.isUrgent.set(true);
    worker.wake();
    return file;
  }

  public Latest latest() {
    return writer.latest();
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
    if (source.leadsInTerm().getAsLong() == 0 && !role.isExclusive()) {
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
      writer.requests.isUrgent.set(true);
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
    writer.requests.isUrgent.set(false);
    health.progress();
    try {
      long nanos = step();
      retrySeconds = 1;
      if (writer.isSettled() && health.recovered()) {
        log.info("backups have recovered place={}", place);
      }
      return nanos;
    } catch (BackupRole.CancelledException e) {
      writer.requests.fail(e);
      log.info("backup cancelled place={} reason={}", place, e.getMessage());
      return SECOND_NANOS;
    } catch (IOException | RuntimeException | LinkageError e) {
      boolean hasFreedSpace = writer.failed(e);
      writer.closeStream();
      lookDueNanos = source.clock().nanoTime();
      hold.fallBehind();
      long seconds = hasFreedSpace || hold.isWaiting() ? 1 : retrySeconds;
      retrySeconds = Math.min(2 * retrySeconds, LONGEST_RETRY_SECONDS);
      return seconds * SECOND_NANOS;
    } finally {
      health.idle();
    }
  }

  /** Does what is due; returns the nanoseconds until the next step. */
  private long step() throws IOException {
    if (role.update()) {
      writer.reset();
      lookDueNanos = source.clock().nanoTime();
    }
    if (!role.writes()) {
      return follow();
    }
    watch.reset();
    return writer.write();
  }

  /** Watches what the leader writes, for the metrics and for compactions. */
  private long follow() throws IOException {
    writer.suspend();
    if (role.isDecided() && writer.requests.begin()) {
      writer.requests.complete("");
    }
    health.saved(-1);
    long now = source.clock().nanoTime();
    boolean looks = now - lookDueNanos >= 0;
    if (looks) {
      watch.look();
      var unused = writer.backups(stream -> !watch.isForeign(stream));
      lookDueNanos = now + place.pace().lookSeconds() * SECOND_NANOS;
    }
    if (hold.isWaiting() || (looks && hold.isUnsaved())) {
      long applied = store.read(StoreContent::revision);
      hold.saved(watch.savedRevision().orElse(applied));
    }
    long whileWaiting = place.pace().changesSeconds() * SECOND_NANOS / LOOKS_WHILE_WAITING;
    return hold.isWaiting() ? whileWaiting : SECOND_NANOS;
  }

  @Override
  public boolean hasWork() {
    return writer.requests.isUrgent.get();
  }

  /** A member that leads now saves the last changes, even if it has saved nothing yet. */
  public void beginShutdown() {
    role.beginShutdown();
  }

  /** Saves the last changes: this may be the last time that the member runs. */
  @Override
  public void end() {
    health.progress();
    try (place) {
      writer.saveLastChanges();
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
    role.close();
    worker.close();
    if (health.isWorking()) {
      log.warn("stopping without waiting for the backup location place={}", place);
    }
    store.revoke();
  }
}
