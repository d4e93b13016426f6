package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.simulation.SimulatedCall.Reply;
import dev.keelson.storage.mvcc.Change;

/**
 * Holds a lease with a key, keeps it alive for a while and then stops: the lease must not end early
 * (LE-min, I20), and must end soon after (LE-max).
 */
final class LeaseClient extends CallingClient {
  private static final double DRIFT = 0.02;

  /** Leadership changes after which a lease has had three leaders. */
  private static final int CHANGES = 2;

  private int round;
  private long lease;
  private long ttl;
  private long aliveFrom;
  private int electionsBefore;
  private long putRevision;
  private boolean tried;

  LeaseClient(World world, Chance chance, String name) {
    super(world, chance, name);
  }

  @Override
  public void begin() {
    if (world.faultsAreOver()) {
      return;
    }
    lease = 0;
    putRevision = 0;
    round++;
    var life = anyMember();
    if (life.isEmpty()) {
      later(SECOND, this::begin);
      return;
    }
    world.asksForALease();
    long calledAt = world.timeline().now();
    int seconds = world.settings().load().ttlSeconds();
    var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
    call(
        life.get(),
        LeaseGrpc.getLeaseGrantMethod(),
        request,
        reply -> {
          if (reply instanceof Reply.Success<LeaseGrantResponse>(var granted)) {
            lease = granted.getID();
            ttl = granted.getTTL() * SECOND;
            aliveFrom = world.planted().leaseBegins(calledAt, world.timeline().now());
            electionsBefore = world.monitor().elections();
            attach();
          } else {
            later(SECOND, this::begin);
          }
        });
  }

  private String key() {
    return "lease-" + name + "-" + round;
  }

  private void attach() {
    var life = anyMember();
    if (life.isEmpty()) {
      later(SECOND, this::begin);
      return;
    }
    var request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key()))
            .setValue(ByteString.copyFromUtf8(key()))
            .setLease(lease)
            .build();
    tried = true;
    call(
        life.get(),
        KVGrpc.getPutMethod(),
        request,
        reply -> {
          if (reply instanceof Reply.Success<PutResponse>(var put)) {
            putRevision = put.getHeader().getRevision();
            world.chronicle().told(putRevision);
            world.count("leases with a key");
            keepAlive(round, chance.between(0, 6));
          } else {
            later(SECOND, this::begin);
          }
        });
  }

  private void keepAlive(int mine, int times) {
    if (mine != round) {
      return;
    }
    boolean recorded = world.settings().load().leasesAreRecorded();
    if (times == 0 || (recorded && world.faultsAreOver())) {
      later(ttl * 4, this::begin);
      return;
    }
    var life = anyMember();
    life.ifPresent(
        there -> {
          world.asksForALease();
          long calledAt = world.timeline().now();
          var stream =
              new SimulatedStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
                  world,
                  there,
                  4,
                  answer -> {
                    if (mine == round && answer.getID() == lease && answer.getTTL() > 0) {
                      world.count("leases renewed");
                      long now = world.timeline().now();
                      aliveFrom = Math.max(aliveFrom, world.planted().leaseBegins(calledAt, now));
                      electionsBefore = world.monitor().elections();
                    }
                  },
                  () -> {});
          stream.open(LeaseGrpc.getLeaseKeepAliveMethod());
          stream.request(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
          later(2 * SECOND, stream::cancel);
        });
    // Late enough that the recorded remaining time is shorter than a renewal gives, or that the
    // lease may have expired.
    long pause = recorded ? chance.between(SECOND, ttl * 5 / 4) : SECOND;
    later(pause, () -> keepAlive(mine, times - 1));
  }

  @Override
  public void changed(Change change) {
    if (change instanceof Change.Delete
        && putRevision > 0
        && Chronicle.text(change.key()).equals(key())) {
      long lived = world.timeline().now() - aliveFrom;
      boolean wasWhole = lived >= ttl * (1 - DRIFT);
      check("I20", wasWhole, "lease %x expired after %d of %d ns", lease, lived, ttl);
      world.count("leases expired");
      if (!world.faultsAreOver() && world.monitor().elections() - electionsBefore >= CHANGES) {
        world.count("leases ended by a third leader");
      }
      putRevision = 0;
    }
  }

  @Override
  public boolean isUpToDate() {
    return !tried
        || world.chronicle().range("lease-", "lease.", world.chronicle().revision()).isEmpty();
  }

  @Override
  public String describe() {
    return name + " with lease " + Long.toHexString(lease);
  }
}
