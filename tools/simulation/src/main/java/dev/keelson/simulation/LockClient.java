package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.v3electionpb.CampaignRequest;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3electionpb.ResignRequest;
import dev.keelson.api.v3lockpb.LockGrpc;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.api.v3lockpb.UnlockRequest;
import dev.keelson.server.api.call.UnaryMethod;
import dev.keelson.simulation.SimulatedCall.Reply;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyValue;
import io.grpc.MethodDescriptor;
import java.util.Comparator;
import java.util.function.Consumer;

/**
 * Acquires and releases one lock again and again with the same lease, through the Lock or the
 * Election service. It cancels its calls at random times, and retries them at any member.
 *
 * <p>I37: from a successful call until the release, its key is the oldest one, unless its lease has
 * ended. So there are never two owners. A call fails for a lost key only if the lease has ended.
 */
final class LockClient extends CallingClient {
  static final String INVARIANT = "I37";

  private static final String NAME = "mutex";
  private static final long MILLISECOND = 1_000_000;

  private long lease;
  private boolean campaigns;
  private int calls;
  private boolean wasFirstDuringCall;
  private boolean owns;

  LockClient(World world, Chance chance, String name) {
    super(world, chance, name);
  }

  @Override
  public void begin() {
    world.asksForALease();
    var grant = LeaseGrantRequest.newBuilder().setTTL(world.settings().load().ttlSeconds());
    attempt(
        LeaseGrpc.getLeaseGrantMethod(),
        grant.build(),
        granted -> {
          lease = granted.getID();
          campaigns = chance.happens(0.5);
          var marker = PutRequest.newBuilder().setKey(bytes(marker())).setLease(lease).build();
          attempt(KVGrpc.getPutMethod(), marker, _ -> acquire(), this::begin);
        },
        this::begin);
  }

  /** A key that shows in the chronicle whether the lease has ended. */
  private String marker() {
    return "mutex-lease-" + Long.toHexString(lease);
  }

  private String key() {
    return NAME + "/" + Long.toHexString(lease);
  }

  private void acquire() {
    if (!isLeaseAlive()) {
      begin();
      return;
    }
    wasFirstDuringCall = isFirst();
    if (campaigns) {
      // The chronicle requires that no other value than the empty one is put twice.
      var value = bytes(chance.happens(0.5) ? "" : name + "-" + ++calls);
      attempt(
          ElectionGrpc.getCampaignMethod(),
          CampaignRequest.newBuilder().setName(bytes(NAME)).setLease(lease).setValue(value).build(),
          won -> {
            var resign = ResignRequest.newBuilder().setLeader(won.getLeader()).build();
            own("elections won", ElectionGrpc.getResignMethod(), resign);
          },
          this::acquire);
    } else {
      attempt(
          LockGrpc.getLockMethod(),
          LockRequest.newBuilder().setName(bytes(NAME)).setLease(lease).build(),
          held -> {
            var unlock = UnlockRequest.newBuilder().setKey(held.getKey()).build();
            own("locks acquired", LockGrpc.getUnlockMethod(), unlock);
          },
          this::acquire);
    }
  }

  private <Q> void own(String event, MethodDescriptor<Q, ?> method, Q request) {
    world.count(event);
    check(INVARIANT, wasFirstDuringCall, "acquired the lock, but %s was never first", key());
    owns = true;
    checkOwnership();
    later(chance.magnitude(MILLISECOND, SECOND), () -> release(method, request));
  }

  private <Q> void release(MethodDescriptor<Q, ?> method, Q request) {
    owns = false;
    attempt(method, request, _ -> acquire(), () -> release(method, request));
  }

  @Override
  public void changed(Change change) {
    if (Chronicle.text(change.key()).startsWith(NAME + "/")) {
      if (change instanceof Change.Put(_, var kv) && kv.version() > 1) {
        world.count("lock keys that a retry took over");
      }
      wasFirstDuringCall |= isFirst();
      // Later, because the end of a lease deletes its two keys one after the other.
      later(0, this::checkOwnership);
    }
  }

  private void checkOwnership() {
    check(INVARIANT, !owns || isFirst() || !isLeaseAlive(), "owns the lock without %s", key());
  }

  private boolean isLeaseAlive() {
    return !world.chronicle().range(marker(), "", world.chronicle().revision()).isEmpty();
  }

  private boolean isFirst() {
    return world.chronicle().range(NAME + "/", NAME + "0", world.chronicle().revision()).stream()
        .min(Comparator.comparingLong(KeyValue::createRevision))
        .filter(first -> Chronicle.text(first.key()).equals(key()))
        .isPresent();
  }

  /** Calls any member with a random timeout. Does nothing once the faults are over. */
  @SuppressWarnings("unchecked") // a method has the types of its descriptor
  private <Q, R> void attempt(
      MethodDescriptor<Q, R> method, Q request, Consumer<R> succeeded, Runnable retry) {
    if (world.faultsAreOver()) {
      return;
    }
    var life = anyMember();
    if (life.isEmpty()) {
      later(100 * MILLISECOND, retry);
      return;
    }
    Consumer<Reply<R>> heard =
        reply -> {
          switch (reply) {
            case Reply.Success<R>(var response) -> succeeded.accept(response);
            case Reply.Silence<R> _ -> later(0, retry);
            case Reply.Refused<R>(_, var message) -> {
              boolean lostKey = message.endsWith("session is expired");
              check(INVARIANT, !lostKey || !isLeaseAlive(), "a retry lost %s", key());
              if (lostKey) {
                world.count("leases that ended during a wait for a lock");
              }
              later(100 * MILLISECOND, retry);
            }
          }
        };
    var served = (UnaryMethod<Q, R>) life.get().services().method(method.getFullMethodName());
    new SimulatedCall<>(world, life.get(), heard)
        .begin(chance.magnitude(2 * MILLISECOND, 4 * SECOND), served, request);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Override
  public String describe() {
    return name + " with the key " + key();
  }
}
