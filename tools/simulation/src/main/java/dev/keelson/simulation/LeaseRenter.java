package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.StatusCode;
import dev.keelson.simulation.SimulatedCall.Reply;
import dev.keelson.storage.mvcc.Change;
import java.util.List;

/**
 * Grants a lease with a fixed id for two keys and never renews it. About when it expires the client
 * revokes it and grants the same id again, which is another lease: nothing meant for the one before
 * may end it early (LE-min, LE-epoch), and its end deletes all its keys in one revision (LE-keys,
 * I20).
 */
final class LeaseRenter extends CallingClient {
  private static final double DRIFT = 0.02;
  private static final long ASKED_NANOS = 10 * SECOND;
  private static final long NUMBERS_OF_ONE = 1_000_000;

  private long number;
  private int round;
  private long calledAt;
  private long ttl;
  private boolean expected;

  LeaseRenter(World world, Chance chance, int first) {
    super(world, chance, "r" + first);
    this.number = (first + 1) * NUMBERS_OF_ONE;
  }

  /** Takes an id that was never used. */
  @Override
  public void begin() {
    number++;
    rent();
  }

  private void rent() {
    if (world.faultsAreOver()) {
      return;
    }
    round++;
    expected = true;
    var life = anyMember();
    if (life.isEmpty()) {
      later(SECOND, this::rent);
      return;
    }
    world.asksForALease();
    calledAt = world.timeline().now();
    int seconds = world.settings().load().ttlSeconds();
    var request = LeaseGrantRequest.newBuilder().setID(number).setTTL(seconds).build();
    call(
        life.get(),
        LeaseGrpc.getLeaseGrantMethod(),
        request,
        reply -> {
          if (reply instanceof Reply.Success<LeaseGrantResponse>(var granted)) {
            ttl = granted.getTTL() * SECOND;
            attach();
          } else {
            later(SECOND, this::begin);
          }
        });
  }

  /** Named after the round, so that a put of an earlier round is never mistaken for one of this. */
  private List<String> keys() {
    String prefix = "lease-" + name + "-" + round;
    return List.of(prefix + "a", prefix + "b");
  }

  private void attach() {
    var life = anyMember();
    if (life.isEmpty()) {
      later(SECOND, this::begin);
      return;
    }
    var request = TxnRequest.newBuilder();
    for (var key : keys()) {
      var bytes = ByteString.copyFromUtf8(key);
      request.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(
                  PutRequest.newBuilder().setKey(bytes).setValue(bytes).setLease(number)));
    }
    call(
        life.get(),
        KVGrpc.getTxnMethod(),
        request.build(),
        reply -> {
          if (reply instanceof Reply.Success<TxnResponse>(var done)) {
            attached(done.getHeader().getRevision());
          } else {
            later(SECOND, this::begin);
          }
        });
  }

  private void attached(long revision) {
    world.chronicle().told(revision);
    check(
        "I20",
        world.chronicle().at(revision).size() == 2,
        "expected two changes for two puts at revision %d",
        revision);
    expected = false;
    world.count("leases rented");
    int mine = round;
    long until = calledAt + ttl * chance.between(70, 130) / 100;
    later(Math.max(0, until - world.timeline().now()), () -> giveBack(mine));
  }

  private void giveBack(int mine) {
    if (mine != round || chance.happens(0.3)) {
      later(ttl * 4, this::begin); // it ends by itself
      return;
    }
    var life = anyMember();
    if (life.isEmpty()) {
      later(SECOND, () -> giveBack(mine));
      return;
    }
    expected = true;
    var request = LeaseRevokeRequest.newBuilder().setID(number).build();
    call(
        life.get(),
        LeaseGrpc.getLeaseRevokeMethod(),
        request,
        reply -> {
          boolean gone =
              reply instanceof Reply.Success<?>
                  || (reply instanceof Reply.Refused<?> refused
                      && refused.code() == StatusCode.NOT_FOUND);
          if (gone) {
            world.count("leases given back");
            rent();
          } else {
            later(SECOND, this::begin);
          }
        });
  }

  @Override
  public void changed(Change change) {
    if (!(change instanceof Change.Delete) || !keys().contains(Chronicle.text(change.key()))) {
      return;
    }
    var ended =
        world.chronicle().at(change.revision().main()).stream()
            .map(one -> Chronicle.text(one.key()))
            .toList();
    check(
        "I20",
        ended.containsAll(keys()),
        "the keys of a lease were not deleted atomically: %s",
        ended);
    if (!expected) {
      expected = true;
      long lived = world.timeline().now() - calledAt;
      check(
          "I20",
          lived >= ttl * (1 - DRIFT),
          "lease %d expired after %d of %d ns",
          number,
          lived,
          ttl);
      world.count("leases expired");
      later(0, () -> askEverybody(round));
    }
  }

  /** LE-once: after the lease's end every member answers that it is gone, or not at all. */
  private void askEverybody(int mine) {
    for (var member : world.members()) {
      member.life().filter(_ -> mine == round).ifPresent(life -> ask(life, mine));
    }
  }

  private void ask(MemberLife life, int mine) {
    var stream =
        new SimulatedStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
            world,
            life,
            1,
            answer -> {
              check(
                  "I20",
                  mine != round || answer.getTTL() <= 0,
                  "lease %d exists after it expired or was revoked",
                  number);
              world.count("leases asked for after their end");
            },
            () -> {});
    stream.open(LeaseGrpc.getLeaseKeepAliveMethod());
    stream.request(LeaseKeepAliveRequest.newBuilder().setID(number).build());
    later(ASKED_NANOS, stream::cancel);
  }

  @Override
  public boolean isUpToDate() {
    return world.chronicle().range("lease-", "lease.", world.chronicle().revision()).isEmpty();
  }

  @Override
  public String describe() {
    return name + " with lease " + number;
  }
}
