package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.simulation.SimulatedCall.Reply;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;

/** Writes through every member while {@link LastingFault}s stay, and checks I38 and I39. */
final class Liveness {
  private static final long SECOND = 1_000_000_000;

  /** Ten election timeouts. */
  private static final long BOUND_NANOS = 10 * SECOND;

  /** Every reaction to a single fault is over by then. */
  static final long SETTLED_NANOS = 15 * SECOND;

  /** Longer than the bound after the latest reaction, which is a leader's to its hung WAL. */
  static final long CHECK_NANOS = 25 * SECOND;

  /** By then, every member has current reports of its peers. */
  private static final long DETECTION_NANOS = 3_500_000_000L;

  private static final long PROBE_NANOS = SECOND / 2;
  private static final ByteString KEY = ByteString.copyFromUtf8("liveness");

  private final World world;
  private final Quorums quorums;
  private long endsAt;
  private long faultAt;
  private long writtenAt;
  private long writes;
  private boolean mayBeFull;

  /** The leader that must stay, because no other member could be elected. */
  private Optional<MemberLife> irreplaceable = Optional.empty();

  Liveness(World world) {
    this.world = world;
    this.quorums = new Quorums(world);
  }

  /**
   * Strikes a cluster that is well with one fault now, and with another after this time.
   *
   * @param members the leader first
   * @return when the check ends
   */
  long checkPair(
      List<SimulatedMember> members, LastingFault first, LastingFault second, long gapNanos) {
    begin(
        gapNanos + CHECK_NANOS,
        world.settings().load().quotaBytes() > 0 || world.lowDisks().wasMajorityLow());
    first.strike(world, members);
    after(
        gapNanos,
        () -> {
          second.strike(world, members);
          faultAt = now();
          writtenAt = now();
          // Otherwise a reaction may precede the news of the second fault.
          boolean isCorrupt =
              List.of(first.kind(), second.kind()).contains(LastingFault.Kind.CORRUPT);
          if (gapNanos >= SETTLED_NANOS || (gapNanos == 0 && !isCorrupt)) {
            irreplaceable = irreplaceableLeader();
          }
        });
    return endsAt;
  }

  /** Checks a cluster that has not recovered yet, whose earlier faults may have left an alarm. */
  long checkRecovery() {
    begin(CHECK_NANOS, true);
    return endsAt;
  }

  long remainingNanos() {
    return endsAt - now();
  }

  private void begin(long nanos, boolean isFull) {
    endsAt = now() + nanos;
    faultAt = now();
    writtenAt = now();
    mayBeFull = isFull;
    after(PROBE_NANOS, this::probe);
  }

  private Optional<MemberLife> irreplaceableLeader() {
    return world
        .leader()
        .flatMap(SimulatedMember::life)
        .filter(quorums::hearsMajority)
        .filter(
            leader ->
                quorums.running().stream()
                    .noneMatch(other -> other != leader && quorums.canElect(other, _ -> true)));
  }

  /** I38: a member suspends replication. */
  void leaves(MemberLife life, String how) {
    if (now() < endsAt && now() - faultAt > DETECTION_NANOS && !quorums.canCommitWithout(life)) {
      throw new SimulationFailure(
          "I38", "%s %s, but the others cannot commit".formatted(life.member().name(), how));
    }
  }

  private void probe() {
    if (now() >= endsAt) {
      return;
    }
    after(PROBE_NANOS, this::probe);
    irreplaceable.ifPresent(
        leader -> {
          world.count("checks of a leader that nobody could replace");
          if (!leader.status().isLeader()) {
            throw new SimulationFailure(
                "I38", leader.member().name() + " stepped down, but nobody else can be elected");
          }
        });
    if (!quorums.hasConnectedMajority()) {
      writtenAt = now();
    } else if (now() - writtenAt > BOUND_NANOS) {
      var suspended = quorums.running().stream().filter(MemberLife::isSuspended).findFirst();
      if (suspended.isPresent()) {
        throw new SimulationFailure(
            "I38", suspended.get().member().name() + " suspended replication, and writes fail");
      }
      throw new SimulationFailure(
          "I39",
          "a connected majority can sync its WALs, but no write has succeeded for 10 s: "
              + quorums.running().stream()
                  .map(life -> life.member().name() + " " + life.status())
                  .toList());
    }
    mayBeFull |= !quorums.hasMajorityWithDiskSpace();
    quorums.running().stream().filter(Quorums::applies).forEach(this::write);
  }

  /** A cluster without disk space still commits deletes. */
  private void write(MemberLife life) {
    if (mayBeFull) {
      send(
          life, KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.newBuilder().setKey(KEY).build());
    } else {
      var value = ByteString.copyFromUtf8("liveness-" + ++writes);
      send(
          life, KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(KEY).setValue(value).build());
    }
  }

  private <Q, R> void send(MemberLife life, MethodDescriptor<Q, R> method, Q request) {
    new SimulatedCall<R>(
            world,
            life,
            reply -> {
              if (reply instanceof Reply.Success) {
                writtenAt = now();
              } else if (reply instanceof Reply.Refused<R> refused && refused.isDefinite()) {
                // The session's own login may be waiting on a faulty member.
                world.session().logInAt(life);
              }
            })
        .begin(method, request);
  }

  private void after(long nanos, Runnable action) {
    world.timeline().plan(nanos, World.CLIENTS, action);
  }

  private long now() {
    return world.timeline().now();
  }
}
