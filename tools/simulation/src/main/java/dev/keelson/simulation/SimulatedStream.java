package dev.keelson.simulation;

import static java.util.Objects.requireNonNull;

import dev.keelson.server.api.call.Right;
import dev.keelson.server.api.call.StreamMethod;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream of a client at a member. Its window is small, so that a slow client slows the member's
 * sending.
 */
public final class SimulatedStream<Q, R> extends SimulatedConnection<R> {

  private final int window;
  private final Consumer<R> client;
  private final Runnable broken;
  private final ArrayDeque<R> underWay = new ArrayDeque<>();
  private final ArrayDeque<Q> requests = new ArrayDeque<>();
  private @Nullable MethodDescriptor<Q, R> descriptor;
  private int wanted;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final ArrayDeque<Runnable> results = new ArrayDeque<>();
  private boolean draining;
  private boolean delivering;
  private boolean complete;
  private boolean over;
  private Session session;

  public SimulatedStream(
      World world, MemberLife life, int window, Consumer<R> client, Runnable broken) {
    super(world, life);
    this.window = window;
    this.client = client;
    this.broken = broken;
    this.session = world.session();
  }

  /** Uses the token of this session instead of root's. */
  void as(Session other) {
    session = other;
  }

  public void open(MethodDescriptor<Q, R> method) {
    descriptor = method;
    var wire = new StreamMethod.Wire<>(method, life.stream(method));
    life.whenOver(this::lost);
    whileOpen(
        () -> {
          start(method, life.calls().binder(this).callsOf(wire, Right.KEYS, true));
          pass();
        });
  }

  public void request(Q request) {
    whileOpen(
        () -> {
          requests.add(request);
          pass();
        });
  }

  /** The client ends its requests, and still receives. */
  public void halfClose() {
    whileOpen(() -> listener().onHalfClose());
  }

  public void cancel() {
    if (!over) {
      over = true;
      life.plan(life.pace().beforeCall(), this::endAndDrain);
    }
  }

  private void pass() {
    while (isStarted() && wanted > 0 && !requests.isEmpty() && !over) {
      wanted--;
      listener().onMessage(requireNonNull(descriptor).streamRequest(requests.remove()));
    }
  }

  private void lost() {
    if (!over) {
      over = true;
      world.client(broken);
    }
  }

  private void endAndDrain() {
    end();
    drain();
  }

  @Override
  public boolean isReady() {
    return underWay.size() < window;
  }

  @Override
  public void sendMessage(R message) {
    if (over) {
      return;
    }
    underWay.add(message);
    deliverNext();
  }

  private void deliverNext() {
    if (delivering || underWay.isEmpty()) {
      return;
    }
    delivering = true;
    world
        .timeline()
        .plan(
            life.pace().beforeCall(),
            World.CLIENTS,
            () -> {
              delivering = false;
              if (!over) {
                boolean wasFull = !isReady();
                var message = underWay.remove();
                world.client(() -> client.accept(message));
                if (wasFull) {
                  whileOpen(() -> listener().onReady());
                }
                deliverNext();
                completeOnceDelivered();
              }
            });
  }

  @Override
  public void request(int count) {
    wanted += count;
    if (isStarted() || count > 1) {
      whileOpen(this::pass);
    }
  }

  /** After a success, the responses that were sent before still arrive. */
  @Override
  public void close(Status status, Metadata trailers) {
    if (status.getCode() == Status.Code.UNAUTHENTICATED) {
      session.renew();
    }
    complete = status.isOk();
    if (complete) {
      completeOnceDelivered();
    } else {
      disconnected();
    }
  }

  private void completeOnceDelivered() {
    if (complete && underWay.isEmpty()) {
      disconnected();
    }
  }

  @Override
  void disconnected() {
    if (!over) {
      over = true;
      life.plan(0, this::endAndDrain);
      world.timeline().plan(life.pace().beforeCall(), World.CLIENTS, () -> world.client(broken));
    }
  }

  @Override
  public boolean isCancelled() {
    return over;
  }

  private void whileOpen(Runnable event) {
    execute(
        () -> {
          if (!over) {
            event.run();
          }
        });
  }

  /** Runs tasks in order, as one thread would. */
  @Override
  public void execute(Runnable work) {
    tasks.add(work);
    if (!draining) {
      draining = true;
      life.plan(
          life.pace().beforeCall(),
          () -> {
            draining = false;
            drain();
          });
    }
  }

  /** The result of a read is passed on in the same event. */
  @Override
  public void executeInTurn(Runnable task) {
    results.add(task);
  }

  @Override
  public void schedule(long millis, Runnable work) {
    life.plan(millis * 1_000_000, () -> execute(work));
  }

  /** Once the client has gone, the member learns that before it runs another task. */
  private void drain() {
    for (int waiting = tasks.size(); waiting > 0 && (!over || isEnded()); waiting--) {
      setToken(session.credentials());
      tasks.remove().run();
      while (!results.isEmpty()) {
        results.remove().run();
      }
    }
  }
}
