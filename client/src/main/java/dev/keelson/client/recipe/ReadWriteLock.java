package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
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
 *
 * <p>A session can have one read request and one write request at a time. Failures are handled as
 * in {@link FencedMutex}.
 */
public final class ReadWriteLock {
  private static final String READER = "/read";
  private static final String WRITER = "/write";

  private final QueuedSession reader;
  private final QueuedSession writer;

  public ReadWriteLock(KeelsonClient client, KeptLease session, String name) {
    Bytes prefix = Bytes.of(name + "/");
    Bytes own = prefix.plus(QueuedSession.hex(session));
    this.reader = new QueuedSession(client, session, prefix, own.plus(READER));
    this.writer = new QueuedSession(client, session, prefix, own.plus(WRITER));
  }

  public Ownership lockForReading() throws InterruptedException {
    return reader
        .enter(QueuedSession.mark(), ReadWriteLock::lastWriter, Deadline.never())
        .orElseThrow();
  }

  public Optional<Ownership> tryLockForReading(Duration limit) throws InterruptedException {
    return reader.enter(QueuedSession.mark(), ReadWriteLock::lastWriter, Deadline.in(limit));
  }

  public Ownership lockForWriting() throws InterruptedException {
    return writer.enter(QueuedSession.mark(), QueuedSession::last, Deadline.never()).orElseThrow();
  }

  public Optional<Ownership> tryLockForWriting(Duration limit) throws InterruptedException {
    return writer.enter(QueuedSession.mark(), QueuedSession::last, Deadline.in(limit));
  }

  private static Optional<KeyRange> lastWriter(List<KeyValue> earlier) {
    return QueuedSession.last(
        earlier.stream().filter(kv -> kv.key().utf8().endsWith(WRITER)).toList());
  }
}
