package dev.keelson.simulation;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.storage.mvcc.ReadView;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One unary call of a client at a member: the way there, the handler's steps on the connection's
 * thread, the way back. The client gets one reply or a timeout.
 */
public final class SimulatedCall<R> implements CallContext, Answer<R> {
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  private final World world;
  private final MemberLife life;
  private final Credentials credentials;
  private final Consumer<Reply<R>> client;
  private final List<Runnable> whenOver = new ArrayList<>();
  private boolean answered;
  private boolean heard;

  /** How a call ended, from its client's view. */
  public sealed interface Reply<R> {
    /** It was answered. */
    record Success<R>(R response) implements Reply<R> {}

    /** It failed, with the status that the server gave. */
    record Refused<R>(StatusCode code, String message) implements Reply<R> {
      /** Whether the call lacked a token while authentication is on. */
      boolean isForWantOfAUser() {
        return message.equals(EtcdError.USER_EMPTY.message());
      }

      /** Whether the request certainly has no effect, now or later (ER-class). */
      boolean isDefinite() {
        return switch (code) {
          case INVALID_ARGUMENT,
              NOT_FOUND,
              OUT_OF_RANGE,
              FAILED_PRECONDITION,
              PERMISSION_DENIED,
              UNAUTHENTICATED ->
              true;
          case RESOURCE_EXHAUSTED -> message.equals(EtcdError.REQUEST_TOO_MANY_REQUESTS.message());
          default -> false;
        };
      }
    }

    /** No answer: the request may have taken effect or not. */
    record Silence<R>() implements Reply<R> {}
  }

  /** A call with the token of root, which may do everything. */
  public SimulatedCall(World world, MemberLife life, Consumer<Reply<R>> client) {
    this(world, life, world.session().credentials(), client);
  }

  public SimulatedCall(
      World world, MemberLife life, Credentials credentials, Consumer<Reply<R>> client) {
    this.world = world;
    this.life = life;
    this.credentials = credentials;
    this.client = client;
  }

  public <Q> void begin(MethodDescriptor<Q, R> method, Q request) {
    begin(call -> life.services().unary(method).handle(request, call, call));
  }

  /** Sends the call on its way. */
  public void begin(Consumer<SimulatedCall<R>> handler) {
    begin(world.patience(PATIENCE_NANOS), handler);
  }

  /** As {@link #begin(Consumer)}, with this timeout. */
  public void begin(long patienceNanos, Consumer<SimulatedCall<R>> handler) {
    life.whenOver(() -> world.client(() -> hear(new Reply.Silence<>())));
    world.timeline().plan(patienceNanos, World.CLIENTS, () -> hear(new Reply.Silence<>()));
    life.plan(life.pace().beforeCall(), () -> handler.accept(this));
  }

  private void hear(Reply<R> reply) {
    if (!heard) {
      heard = true;
      client.accept(reply);
      life.plan(0, this::over);
    }
  }

  private void over() {
    answered = true;
    whenOver.forEach(Runnable::run);
    whenOver.clear();
  }

  private void reply(Reply<R> reply) {
    if (reply instanceof Reply.Refused<R> refused
        && (refused.code() == StatusCode.UNAUTHENTICATED || refused.isForWantOfAUser())) {
      world.session().renew();
    }
    if (!answered) {
      answered = true;
      world
          .timeline()
          .plan(life.pace().beforeCall(), World.CLIENTS, () -> world.client(() -> hear(reply)));
    }
  }

  @Override
  public void success(R response) {
    reply(new Reply.Success<>(response));
  }

  @Override
  public void fail(StatusCode code, String message) {
    reply(new Reply.Refused<>(code, message));
  }

  @Override
  public boolean isCancelled() {
    return heard;
  }

  @Override
  public void resume(Runnable work) {
    life.plan(life.pace().beforeCall(), () -> runUnlessCancelled(work));
  }

  private void runUnlessCancelled(Runnable work) {
    if (!isCancelled()) {
      work.run();
    }
  }

  @Override
  public void resumeAfter(long millis, Runnable work) {
    life.plan(millis * 1_000_000, () -> runUnlessCancelled(work));
  }

  @Override
  public void whenOver(Runnable work) {
    whenOver.add(work);
  }

  @Override
  public boolean hasAnswerMemory() {
    return true;
  }

  @Override
  public Credentials credentials() {
    return credentials;
  }

  @Override
  public CallContext detached() {
    return new SimulatedCall<R>(world, life, credentials, reply -> {});
  }

  @Override
  public void read(Extent extent, Consumer<ReadView> read) {
    resume(
        () -> {
          try (var view = world.planted().view(life.core().store().openView())) {
            read.accept(view);
          }
        });
  }
}
