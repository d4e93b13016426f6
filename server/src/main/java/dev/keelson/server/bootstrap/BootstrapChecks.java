package dev.keelson.server.bootstrap;

import dev.keelson.raft.Message;
import dev.keelson.server.MemberStop;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.datadir.Exclusion;
import dev.keelson.server.replication.replica.Replica;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that a running member started from the same data as its peers (MB-bootstrap). */
public final class BootstrapChecks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(BootstrapChecks.class);
  private static final Duration ASK = Duration.ofSeconds(1);
  private static final long EMPTY_REVISION = 1;

  private final StartupContext context;
  private final MemberStorage storage;
  private final Optional<RestoredRevision> restored;
  private final FirstVote firstVote;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private volatile Optional<PeerDataWatch> watch = Optional.empty();

  /** Must be created before the log is handed to its thread. */
  BootstrapChecks(StartupContext context, MemberStorage storage, FirstVote firstVote) {
    this.firstVote = firstVote;
    this.context = context;
    this.storage = storage;
    this.restored = RestoredRevision.of(storage.identity(), storage.wal().base());
  }

  /** Starts asking the initial members that have never joined. */
  public void watchPeers(Replica replica) {
    if (!PeerDataWatch.appliesTo(storage.identity(), storage.peerIncarnations().members())) {
      return;
    }
    var parts =
        new PeerDataWatch.Parts(
            storage.peerIncarnations()::membersAsMet,
            url -> context.lookup().ask(url, ASK),
            () -> isEmpty(replica),
            this::stop,
            context.events());
    var worker = context.workers().worker(PeerDataWatch.WORKER);
    watch = Optional.of(new PeerDataWatch(storage.identity(), parts, worker));
    watch.get().start();
  }

  private boolean isEmpty(Replica replica) {
    long last = replica.status().lastIndex();
    var store = storage.store().current();
    return store.applied().index() >= last && store.revision() == EMPTY_REVISION;
  }

  /** Whether Raft may process the message. A conflict stops the member. Thread-safe. */
  public boolean admits(Message message) {
    if (restored.isEmpty()) {
      return firstVote.admits(message);
    }
    var conflict = restored.get().conflictWith(message);
    conflict.ifPresent(this::stop);
    return conflict.isEmpty();
  }

  /** The marker is for {@code keelson doctor}; the next start runs these checks again. */
  private void stop(String reason) {
    if (stopped.getAndSet(true)) {
      return;
    }
    try {
      new Exclusion(Exclusion.State.CONFLICT, reason, List.of())
          .write(context.disk(), storage.directory().home());
    } catch (IOException e) {
      log.warn("failed to record in the data directory why this member stops: {}", e.toString());
    }
    context.events().memberExpelled(new MemberStop.OtherData(reason));
  }

  public Optional<NotReadyReason> waitsFor() {
    return watch.flatMap(PeerDataWatch::waitsFor);
  }

  @Override
  public void close() {
    watch.ifPresent(PeerDataWatch::close);
  }
}
