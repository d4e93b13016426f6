package dev.keelson.server.api.inspect;

import com.google.protobuf.Message;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.machine.disk.MemoryDisk;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.AnswerSource;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.call.UnaryMethod;
import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.api.service.ClientServices;
import dev.keelson.server.api.service.Monitoring;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.maintenance.usage.LoadTables;
import dev.keelson.server.maintenance.usage.MemberUsage;
import dev.keelson.server.maintenance.usage.SpaceScan;
import dev.keelson.server.replication.PeerSurvey;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.Client;
import dev.keelson.server.state.auth.NoTokens;
import dev.keelson.server.state.auth.PublishedAuthState;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A store behind a member's real Inspect handlers, on clocks that make each call repeatable. */
final class TenantStore implements AutoCloseable {
  final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new MemoryDisk(1 << 30), Path.of("/kv")), MvccConfig.defaults());

  /** How many views the handlers have opened. */
  final AtomicLong views = new AtomicLong();

  private final LiveStore live;
  private final SpaceScan scan;
  private final ClientServices services;
  private final AtomicLong callNanos = new AtomicLong();
  private volatile long tickNanos;
  private final AtomicLong scanNanos = new AtomicLong();
  private long index;

  /** Takes from a member whatever does not concern the store. */
  TenantStore(ServiceDependencies member, AuthState auth) {
    var members = MemberRegister.create(store, member.members().get());
    live = new LiveStore(store, members, _ -> new ManualWorker(), TenantStore::rethrow);
    scan = new SpaceScan(live, () -> 1 << 30, scanNanos::get, TenantStore::rethrow);
    var survey = new PeerSurvey(1, member.members(), unused(MemberTransport.class));
    var given = member.monitoring();
    var monitoring =
        new Monitoring(
            given.calls(),
            given.health(),
            given.endpoint(),
            given.standstill(),
            Optional.of(unused(ClusterInsight.class)),
            CallAudit.NONE,
            Optional.of(new MemberUsage(scan, new LoadTables(0), survey)),
            Optional.empty());
    var own =
        new ServiceDependencies(
            member.identity(),
            member.replica(),
            () -> {
              views.incrementAndGet();
              return live.openView();
            },
            store::revision,
            member.members(),
            member.compaction(),
            member.store(),
            member.leadership(),
            member.quota(),
            member.alarms(),
            member.version(),
            member.quotas(),
            member.joined(),
            member.failure(),
            member.reconfiguration(),
            member.watch(),
            () -> callNanos.addAndGet(tickNanos),
            monitoring,
            member.leases(),
            TestAccess.dependencies(new PublishedAuthState(auth), new NoTokens()));
    var limits = new ServerConfig.Limits(1 << 30, 1 << 20, 128, 100, 0, List.of(), "");
    services = new ClientServices(own, limits, new MemoryBudget(CallBudget.DEFAULT));
  }

  private static <T> T unused(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              throw new AssertionError("unexpected call of " + method);
            }));
  }

  private static void rethrow(Throwable cause) {
    throw new AssertionError(cause);
  }

  void commit() {
    store.commitBatch(new LogPosition(1, ++index));
  }

  /** Lets two minutes pass, and samples the size of each prefix. */
  void scan() {
    scanNanos.addAndGet(TimeUnit.MINUTES.toNanos(2));
    scan.run();
  }

  ApiMethod<?, ?> method(String name) {
    return services.method(name);
  }

  /**
   * Calls a method as the user "user".
   *
   * @param tick by how much the clock advances whenever the call reads it
   * @return the response, or the text of the error
   */
  @SuppressWarnings("unchecked") // the request has the method's type
  Object call(String name, Message request, long tick) {
    tickNanos = tick;
    var call = new Call(new CompletableFuture<>());
    ((UnaryMethod<Message, Object>) method(name)).handler().handle(request, call, call);
    return call.result.orTimeout(2, TimeUnit.MINUTES).join();
  }

  @Override
  public void close() {
    services.close();
    live.close();
  }

  private record Call(CompletableFuture<Object> result)
      implements CallContext, Answer<Object>, Credentials {
    @Override
    public void success(Object response) {
      result.complete(response);
    }

    @Override
    public void fail(StatusCode code, String message) {
      result.complete(code + ": " + message);
    }

    @Override
    public void resume(Runnable work) {
      try {
        work.run();
      } catch (RuntimeException e) {
        result.completeExceptionally(e);
      }
    }

    @Override
    public void resumeAfter(long millis, Runnable work) {
      resume(work);
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void whenOver(Runnable work) {}

    @Override
    public void respondOn(Executor thread, Runnable work) {
      try {
        thread.execute(() -> resume(work));
      } catch (RejectedExecutionException e) {
        fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      }
    }

    @Override
    public <T> Completion<T> track(Completion<T> callback) {
      return callback;
    }

    @Override
    public void identified(Caller caller) {}

    @Override
    public void endThrough(Executor hub) {}

    @Override
    public void reportReadsTo(LongConsumer bytes) {}

    @Override
    public Client client() {
      return Client.LOCAL;
    }

    @Override
    public Flow flow() {
      return Flow.NONE;
    }

    @Override
    public void proposeWithResult(Runnable write) {
      write.run();
    }

    @Override
    public boolean hasResultMemory() {
      return true;
    }

    @Override
    public void stream(AnswerSource.Opener opener) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void readOrStream(Extent extent, Consumer<ReadView> read, AnswerSource.Opener opener) {
      stream(opener);
    }

    @Override
    public CallContext detachedOnceProposed() {
      return this;
    }

    @Override
    public CallContext detached() {
      return this;
    }

    @Override
    public void read(Extent extent, Consumer<ReadView> read) {
      throw new UnsupportedOperationException("Inspect reads on its own thread");
    }

    @Override
    public boolean hasResponseMemory() {
      return true;
    }

    @Override
    public Credentials credentials() {
      return this;
    }

    @Override
    public Optional<String> token() {
      return Optional.empty();
    }

    @Override
    public Optional<String> certificateUser() {
      return Optional.of("user");
    }
  }
}
