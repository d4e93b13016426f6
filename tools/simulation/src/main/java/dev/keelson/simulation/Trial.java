package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.simulation.SimulatedCall.Reply;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a recovered cluster must do: it takes ten writes, in turn through each of its voters, and
 * every voter then reads each of them.
 */
final class Trial {
  private static final long AGAIN_NANOS = 100_000_000;
  private static final int WRITES = 10;

  private final World world;
  private final Supplier<List<SimulatedMember>> voters;
  private int attempts;
  private int written;
  private int read;
  private long firstWriteAt = Long.MAX_VALUE;
  private String refusal = "none was refused";

  /**
   * @param voters asked at each call
   */
  Trial(World world, Supplier<List<SimulatedMember>> voters) {
    this.world = world;
    this.voters = voters;
  }

  /** A key that the store holds since a revision. */
  private record Written(ByteString key, long revision) {}

  void begin() {
    for (int number = 0; number < WRITES; number++) {
      write(number);
    }
  }

  boolean isPassed() {
    return read == WRITES;
  }

  /** When writes were first possible; the largest time if they were not yet. */
  long firstWriteAt() {
    return firstWriteAt;
  }

  String describe() {
    return "%d of %d writes, %d read by all, %s".formatted(written, WRITES, read, refusal);
  }

  private void write(int number) {
    var there = voters.get();
    var life = there.isEmpty() ? noLife() : there.get(number % there.size()).life();
    if (life.isEmpty()) {
      again(() -> write(number));
      return;
    }
    var key = ByteString.copyFromUtf8("recovered-" + number);
    var value = ByteString.copyFromUtf8("recovered-" + ++attempts);
    var request = PutRequest.newBuilder().setKey(key).setValue(value).build();
    new SimulatedCall<PutResponse>(
            world,
            life.get(),
            reply -> {
              if (reply instanceof Reply.Success<PutResponse>(var response)) {
                written++;
                firstWriteAt = Math.min(firstWriteAt, world.timeline().now());
                read(new Written(key, response.getHeader().getRevision()), 0);
              } else {
                refused(life.get(), reply);
                again(() -> write(number));
              }
            })
        .begin(KVGrpc.getPutMethod(), request);
  }

  private static Optional<MemberLife> noLife() {
    return Optional.empty();
  }

  /** Reads at one voter after the other, from this one on. */
  private void read(Written what, int from) {
    var there = voters.get();
    if (from >= there.size()) {
      read++;
      return;
    }
    var life = there.get(from).life();
    if (life.isEmpty()) {
      again(() -> read(what, from));
      return;
    }
    var request = RangeRequest.newBuilder().setKey(what.key).build();
    new SimulatedCall<RangeResponse>(
            world,
            life.get(),
            reply -> {
              if (reply instanceof Reply.Success<RangeResponse>(var response)) {
                check(life.get(), what, response);
                read(what, from + 1);
              } else {
                refused(life.get(), reply);
                again(() -> read(what, from));
              }
            })
        .begin(KVGrpc.getRangeMethod(), request);
  }

  private static void check(MemberLife by, Written what, RangeResponse response) {
    // An earlier attempt without an answer may have taken effect later and replaced the value.
    if (response.getKvsCount() != 1 || response.getKvs(0).getModRevision() < what.revision) {
      throw new SimulationFailure(
          "I17", "%s reads %s after %s".formatted(by.member().name(), response, what));
    }
  }

  private void refused(MemberLife by, Reply<?> reply) {
    refusal = by.member().name() + " said " + reply;
  }

  private void again(Runnable attempt) {
    world.timeline().plan(AGAIN_NANOS, World.CLIENTS, attempt);
  }
}
