package dev.keelson.simulation;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.server.api.call.Right;
import dev.keelson.server.api.call.UnaryMethod;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One unary call of a client at a member: the way there, the handler's steps on the connection's
 * thread, the way back. The client gets one reply or a timeout.
 */
public final class SimulatedCall<R> extends SimulatedConnection<R> {
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  private final Consumer<Reply<R>> client;
  private @Nullable R response;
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
    super(world, life);
    setToken(credentials);
    this.client = client;
  }

  /** Skips the learner and permission checks of the pipeline, as the saved runs did. */
  public <Q> void begin(MethodDescriptor<Q, R> method, Q request) {
    begin(
        world.patience(PATIENCE_NANOS),
        new UnaryMethod<>(
            method,
            _ -> true,
            (parsed, call, answer) ->
                life.services().unary(method).handle(parsed, asSaved(call), answer),
            List.of(),
            Right.KEYS,
            Optional.empty()),
        request);
  }

  /**
   * The saved runs have no user name in the writer of a command. Longer WAL records would change
   * their schedules.
   */
  private CallContext asSaved(CallContext call) {
    if (world.settings().tasks().all() != 0 || world.settings().load().authNanos() == 0) {
      return call;
    }
    return (CallContext)
        Proxy.newProxyInstance(
            CallContext.class.getClassLoader(),
            new Class<?>[] {CallContext.class},
            (_, method, arguments) -> {
              try {
                return method.getName().equals("client")
                    ? call.client().named("")
                    : method.invoke(call, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  /** Sends the request, and waits this long for the response. */
  public <Q> void begin(long timeoutNanos, UnaryMethod<Q, R> method, Q request) {
    life.whenOver(this::disconnected);
    world.timeline().plan(timeoutNanos, World.CLIENTS, this::disconnected);
    execute(
        () -> {
          start(method.descriptor(), life.calls().binder(this).callsOf(method));
          listener().onMessage(method.descriptor().streamRequest(request));
          listener().onHalfClose();
          if (isEnded()) {
            end(); // the client timed out while the request was on its way
          }
        });
  }

  @Override
  void disconnected() {
    hear(new Reply.Silence<>());
  }

  private void hear(Reply<R> reply) {
    if (!heard) {
      heard = true;
      client.accept(reply);
      life.plan(0, this::end);
    }
  }

  @Override
  public void request(int count) {}

  @Override
  public void sendMessage(R message) {
    response = message;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    Reply<R> reply =
        status.isOk()
            ? new Reply.Success<>(requireNonNull(response))
            : new Reply.Refused<>(
                StatusCode.valueOf(status.getCode().name()),
                String.valueOf(status.getDescription()));
    if (reply instanceof Reply.Refused<R> refused
        && (refused.code() == StatusCode.UNAUTHENTICATED || refused.isForWantOfAUser())) {
      world.session().renew();
    }
    world.timeline().plan(life.pace().beforeCall(), World.CLIENTS, () -> hear(reply));
  }

  @Override
  public boolean isCancelled() {
    return heard;
  }

  @Override
  public void execute(Runnable task) {
    life.plan(life.pace().beforeCall(), task);
  }

  @Override
  public void schedule(long millis, Runnable task) {
    life.plan(millis * 1_000_000, task);
  }
}
