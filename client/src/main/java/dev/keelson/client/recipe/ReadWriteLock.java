package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A fair distributed lock for many readers or one writer. A reader waits for earlier writers, and a
 * writer waits for all earlier requests, so neither starves. This class is thread-safe.
 */
public final class ReadWriteLock {
  private static final String READER = "/read";
  private static final String WRITER = "/write";

  private final Acquisition reader;
  private final Acquisition writer;

  /** Creates a lock that is released 15 seconds after its owner has crashed. */
  public ReadWriteLock(KeelsonClient client, String name) {
    this(client, name, Contender.DEFAULT_TTL);
  }

  /**
   * Creates a lock in which each request has a lease of its own. Failures are handled as in {@link
   * DistributedLock}.
   */
  public ReadWriteLock(KeelsonClient client, String name, Duration ttl) {
    this.reader = new Contender(client, reading(name), ttl)::enter;
    this.writer = new Contender(client, writing(name), ttl)::enter;
  }

  /**
   * Creates a lock on a session, which can have one read request and one write request at a time.
   * Failures are handled as in {@link FencedMutex}.
   */
  public ReadWriteLock(KeelsonClient client, KeptLease session, String name) {
    this.reader = new QueuedSession(client, session, reading(name))::enter;
    this.writer = new QueuedSession(client, session, writing(name))::enter;
  }

  /**
   * Acquires the shared read lock, waiting without a timeout.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Ownership lockForReading() throws InterruptedException {
    return reader.await();
  }

  /**
   * Acquires the shared read lock. If the timeout expires first, withdraws the request and returns
   * an empty optional.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Optional<Ownership> tryLockForReading(Duration limit) throws InterruptedException {
    return reader.enter(Deadline.in(limit));
  }

  /**
   * Acquires the exclusive write lock, waiting without a timeout.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Ownership lockForWriting() throws InterruptedException {
    return writer.await();
  }

  /**
   * Acquires the exclusive write lock. If the timeout expires first, withdraws the request and
   * returns an empty optional.
   *
   * @throws InterruptedException if the thread is interrupted, which withdraws the request
   */
  public Optional<Ownership> tryLockForWriting(Duration limit) throws InterruptedException {
    return writer.enter(Deadline.in(limit));
  }

  private static QueuedSession.Kind reading(String name) {
    return new QueuedSession.Kind(Bytes.of(name).plus("/"), READER, ReadWriteLock::lastWriter);
  }

  private static QueuedSession.Kind writing(String name) {
    return new QueuedSession.Kind(Bytes.of(name).plus("/"), WRITER, QueuedSession::last);
  }

  private static Optional<KeyRange> lastWriter(List<KeyValue> earlier) {
    return QueuedSession.last(
        earlier.stream().filter(kv -> kv.key().utf8().endsWith(WRITER)).toList());
  }
}
