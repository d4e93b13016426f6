package dev.keelson.server.api.call;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.raft.Role;
import dev.keelson.server.api.service.FakeReplica;
import dev.keelson.storage.mvcc.ReadView;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** One real call whose transport and threads are a queue that the test runs. */
public final class ManualCall<Q, R> extends ServerCall<InputStream, R> implements CallExecutor {
  static final Status OPEN = Status.UNKNOWN.withDescription("still open");

  public final MemoryBudget budget =
      new MemoryBudget(new CallBudget(64 << 20, 100, 16 << 20, 16 << 20, 100, 1_000));
  public final ClientAccount account = budget.open("client", () -> {});
  public final List<Object> sent = new ArrayList<>();
  public final List<Throwable> failures = new ArrayList<>();
  public final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  public Status status = OPEN;
  Runnable beforeSend = () -> {};
  private final MethodDescriptor<Q, R> method;
  private final Supplier<ReadView> views;
  private final ServiceBinder binder;
  private Listener<InputStream> listener = new Listener<>() {};
  private boolean ready = true;
  private boolean cancelled;

  public ManualCall(MethodDescriptor<Q, R> method, Supplier<ReadView> views) {
    this.method = method;
    this.views = views;
    var clock = new ManualClock();
    var leader = FakeReplica.status(Role.LEADER, FakeReplica.MEMBER);
    var environment =
        new CallEnvironment(
            new CallGate(() -> leader, 1, () -> false),
            budget,
            new ReadPool(this, 100, views, clock),
            (_, cause) -> failures.add(cause),
            new SlowCalls(clock, Long.MAX_VALUE),
            new OpenStreams(() -> leader, clock, 1_000),
            new CallMeasures(),
            TestAccess.OFF,
            1 << 20);
    binder = new ServiceBinder(environment, CallDecorator.NONE, CallAudit.NONE);
  }

  public void stream(Q request, StreamHandler<Q, R> handler) {
    listener =
        binder
            .callsOf(new StreamMethod.Wire<>(method, handler), Right.KEYS, true)
            .startCall(this, new Metadata());
    listener.onMessage(method.streamRequest(request));
  }

  public void unary(Q request, UnaryHandler<Q, R> handler) {
    listener =
        binder
            .callsOf(
                new UnaryMethod<>(
                    method, _ -> true, handler, List.of(), Right.KEYS, Optional.empty()))
            .startCall(this, new Metadata());
    listener.onMessage(method.streamRequest(request));
    listener.onHalfClose();
  }

  /** Takes the whole share of responses, and too much of the rest for any allowance. */
  public MemoryReservation takeResponseMemory() {
    var other = budget.open("other", () -> {}).reservation(ClientAccount.Use.BUILDING);
    other.set(50 << 20);
    return other;
  }

  /** Runs the tasks and timers, and those that they add. */
  public void run() {
    for (int step = 0; step < 1_000 && !tasks.isEmpty(); step++) {
      tasks.remove().run();
    }
  }

  public void cancel() {
    cancelled = true;
    listener.onCancel();
  }

  public void setReady(boolean now) {
    ready = now;
    if (now) {
      listener.onReady();
    }
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public void schedule(long millis, Runnable task) {
    tasks.add(task);
  }

  @Override
  public void executeInTurn(Runnable task) {
    tasks.add(task);
  }

  @Override
  public void read(ViewRead read) {
    tasks.add(() -> ViewRead.runAll(List.of(read), views));
  }

  @Override
  public void request(int count) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(R message) {
    beforeSend.run();
    sent.add(message);
  }

  @Override
  public void close(Status end, Metadata trailers) {
    status = end;
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public Attributes getAttributes() {
    return Attributes.newBuilder()
        .set(ServiceBinder.EXECUTOR, this)
        .set(ClientAccount.KEY, account)
        .build();
  }

  @Override
  public MethodDescriptor<InputStream, R> getMethodDescriptor() {
    return ServiceBinder.raw(method);
  }
}
