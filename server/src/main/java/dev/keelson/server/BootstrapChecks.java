package dev.keelson.server;

import dev.keelson.raft.Message;
import dev.keelson.server.bootstrap.PeerDataWatch;
import dev.keelson.server.bootstrap.RestoredRevision;
import dev.keelson.server.replica.Replica;
import java.time.Duration;
import java.util.Optional;

/** Checks that a running member started from the same data as its peers (MB-bootstrap). */
final class BootstrapChecks implements AutoCloseable {
  private static final Duration ASK = Duration.ofSeconds(1);
  private static final long EMPTY_REVISION = 1;

  private final MemberCore.Surroundings around;
  private final MemberStorage storage;
  private final Optional<RestoredRevision> restored;
  private volatile Optional<PeerDataWatch> watch = Optional.empty();

  /** Must be created before the log is handed to its thread. */
  BootstrapChecks(MemberCore.Surroundings around, MemberStorage storage) {
    this.around = around;
    this.storage = storage;
    this.restored = RestoredRevision.of(storage.identity(), storage.wal().base());
  }

  /** Starts asking the initial members that have never joined. */
  void watchPeers(Replica replica) {
    if (!PeerDataWatch.appliesTo(storage.identity(), storage.peerDisks().members())) {
      return;
    }
    var parts =
        new PeerDataWatch.Parts(
            storage.peerDisks()::membersAsMet,
            url -> around.lookup().ask(url, ASK),
            () -> isEmpty(replica),
            this::stop,
            around.events());
    var worker = around.machine().workers().worker(PeerDataWatch.WORKER);
    watch = Optional.of(new PeerDataWatch(storage.identity(), parts, worker));
    watch.get().start();
  }

  private boolean isEmpty(Replica replica) {
    long last = replica.status().lastIndex();
    var store = storage.store().current();
    return store.applied().index() >= last && store.revision() == EMPTY_REVISION;
  }

  /** Whether Raft may process the message; otherwise the member stops. Thread-safe. */
  boolean admits(Message message) {
    if (restored.isEmpty()) {
      return true;
    }
    var conflict = restored.get().conflictWith(message);
    conflict.ifPresent(this::stop);
    return conflict.isEmpty();
  }

  private void stop(String reason) {
    around.events().memberExpelled(new MemberStop.OtherData(reason));
  }

  Optional<String> waitsFor() {
    return watch.flatMap(PeerDataWatch::waitsFor);
  }

  @Override
  public void close() {
    watch.ifPresent(PeerDataWatch::close);
  }
}
