package dev.keelson.chaos.simulated;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.keelson.api.status.StatusCode;
import dev.keelson.chaos.workload.DirectMember;
import dev.keelson.raft.Role;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.server.api.call.UnaryMethod;
import dev.keelson.simulation.MemberLife;
import dev.keelson.simulation.SimulatedCall;
import dev.keelson.simulation.SimulatedMember;
import dev.keelson.simulation.World;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** The connection between clients on threads of their own and a member, over all its restarts. */
final class SimulatedPort implements DirectMember {
  private static final Duration REFUSAL = Duration.ofMillis(1);
  private static final Reply.Failure NOBODY =
      new Reply.Failure(StatusCode.UNAVAILABLE.number(), "connection refused");

  private final World world;
  private final SimulatedTime time;
  private final Supplier<SimulatedMember> member;

  SimulatedPort(World world, SimulatedTime time, Supplier<SimulatedMember> member) {
    this.world = world;
    this.time = time;
    this.member = member;
  }

  @Override
  public Reply call(String method, ByteString request, Duration patience) {
    var life = member.get().life();
    if (life.isEmpty()) {
      time.rest(REFUSAL);
      return NOBODY;
    }
    if (life.get().services().method(method) instanceof UnaryMethod<?, ?> unary) {
      return call(life.get(), unary, request, patience);
    }
    throw new IllegalArgumentException(method + " has streams");
  }

  private <Q, R> Reply call(
      MemberLife life, UnaryMethod<Q, R> method, ByteString request, Duration patience) {
    long over = time.nanos() + patience.toNanos();
    var heard = new AtomicReference<Reply>(NOBODY);
    var turn = time.turn();
    new SimulatedCall<R>(
            world,
            life,
            Credentials.NONE,
            reply -> {
              heard.set(reply(reply, over));
              turn.come();
            })
        .begin(patience.toNanos(), method, method.descriptor().parseRequest(request.newInput()));
    turn.await();
    return heard.get();
  }

  private static boolean isLearner(MemberLife life) {
    return life.core().replica().status().role() == Role.LEARNER;
  }

  private Reply reply(SimulatedCall.Reply<?> reply, long over) {
    return switch (reply) {
      case SimulatedCall.Reply.Success<?>(var response) ->
          new Reply.Answer(((MessageLite) response).toByteString());
      case SimulatedCall.Reply.Refused<?>(var code, var message) ->
          new Reply.Failure(code.number(), message);
      case SimulatedCall.Reply.Silence<?>() ->
          time.nanos() < over
              ? new Reply.Failure(StatusCode.UNAVAILABLE.number(), "the connection is gone")
              : new Reply.Failure(
                  StatusCode.DEADLINE_EXCEEDED.number(), "timed out waiting for a response");
    };
  }

  @Override
  public Stream open(String method, Listener listener) {
    var life = member.get().life();
    if (life.isEmpty() || isLearner(life.get())) {
      time.later(REFUSAL, () -> listener.ended(NOBODY));
      return new NoStream();
    }
    var descriptor = life.get().services().method(method).descriptor();
    return open(life.get(), descriptor, listener);
  }

  private <Q, R> Stream open(MemberLife life, MethodDescriptor<Q, R> method, Listener listener) {
    var stream = new PortStream<>(world, time, life, method, listener);
    stream.open();
    return stream;
  }

  /** A stream to a member that is down: it has ended before the client can use it. */
  private final class NoStream implements Stream {
    @Override
    public void send(ByteString message) {}

    @Override
    public void finish(Duration patience) {
      time.rest(REFUSAL.multipliedBy(2));
    }

    @Override
    public void cancel() {}
  }
}
