package dev.keelson.client;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds the endpoint of the leader. A change that is sent there needs no forwarding by another
 * member. Other members forward it, so that an outdated answer costs only that detour. Thread-safe.
 */
final class LeaderFinder {
  private static final long LOOKS_EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Calls calls;
  private final AtomicLong nextLook;
  private volatile @Nullable Endpoint leader;

  // Confined to the loop.
  private final Map<Long, Endpoint> byMember = new HashMap<>();
  private long term;
  private int turn;

  LeaderFinder(Calls calls) {
    this.calls = calls;
    this.nextLook = new AtomicLong(calls.loop().nanoTime());
  }

  /** The leader's endpoint if it is known and healthy; otherwise the next in turn. */
  Endpoint forChange() {
    EndpointPool pool = calls.pool();
    if (pool.size() == 1) {
      return pool.next();
    }
    long now = calls.loop().nanoTime();
    long due = nextLook.get();
    if (due - now <= 0 && nextLook.compareAndSet(due, now + LOOKS_EVERY_NANOS)) {
      calls.loop().later(() -> ask(pool.size()));
    }
    Endpoint known = leader;
    return known == null || !known.link().isHealthy() ? pool.next() : known;
  }

  /** A change failed: there may be another leader. */
  void doubt() {
    nextLook.accumulateAndGet(calls.loop().nanoTime(), Math::min);
  }

  /** Asks one member for the leader, and others until its endpoint is known. */
  private void ask(int mostMembers) {
    var unused =
        calls
            .tokens()
            .current()
            .thenAccept(token -> calls.loop().execute(() -> ask(mostMembers, token)));
  }

  private void ask(int mostMembers, String token) {
    if (calls.isClosed()) {
      return;
    }
    // A hung leader would be the last to report its successor.
    List<Endpoint> others =
        calls.pool().all().stream().filter(one -> one != leader && !one.link().isBad()).toList();
    if (others.isEmpty()) {
      return;
    }
    Endpoint asked = others.get(Math.floorMod(turn++, others.size()));
    var options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_NANOS, TimeUnit.NANOSECONDS);
    var call = asked.link().channel().newCall(MaintenanceGrpc.getStatusMethod(), options);
    call.start(new Answer(asked, mostMembers - 1), Calls.headers(token, false));
    call.request(2);
    call.sendMessage(StatusRequest.getDefaultInstance());
    call.halfClose();
  }

  private void learn(Endpoint from, StatusResponse status, int moreMembers) {
    List<Endpoint> all = calls.pool().all();
    byMember.values().retainAll(all);
    byMember.put(status.getHeader().getMemberId(), from);
    if (status.getRaftTerm() < term || status.getLeader() == 0) {
      return;
    }
    term = status.getRaftTerm();
    leader = byMember.get(status.getLeader());
    if (leader == null && moreMembers > 0) {
      ask(moreMembers);
    }
  }

  /** Receives one member's status. If none comes, another member is asked the next time. */
  private final class Answer extends ClientCall.Listener<StatusResponse> {
    private final Endpoint endpoint;
    private final int moreMembers;

    Answer(Endpoint endpoint, int moreMembers) {
      this.endpoint = endpoint;
      this.moreMembers = moreMembers;
    }

    @Override
    public void onMessage(StatusResponse message) {
      calls.loop().execute(() -> learn(endpoint, message, moreMembers));
    }

    @Override
    public void onClose(io.grpc.Status status, Metadata trailers) {}
  }
}
