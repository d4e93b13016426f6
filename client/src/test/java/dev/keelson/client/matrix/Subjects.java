package dev.keelson.client.matrix;

import static dev.keelson.client.matrix.Scene.eventually;
import static dev.keelson.client.matrix.Subject.subject;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.LeasedKey;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.cache.Cache;
import dev.keelson.client.controller.Controller;
import dev.keelson.client.controller.Result;
import dev.keelson.client.grpc.GrpcEndpoints;
import dev.keelson.client.grpc.KeelsonNameResolverProvider;
import dev.keelson.client.recipe.AcknowledgedQueue;
import dev.keelson.client.recipe.AtomicCounter;
import dev.keelson.client.recipe.Barrier;
import dev.keelson.client.recipe.DistributedLock;
import dev.keelson.client.recipe.DistributedQueue;
import dev.keelson.client.recipe.DoubleBufferedConfiguration;
import dev.keelson.client.recipe.Election;
import dev.keelson.client.recipe.FencedMutex;
import dev.keelson.client.recipe.LeaderSelector;
import dev.keelson.client.recipe.ReadWriteLock;
import dev.keelson.client.recipe.Semaphore;
import dev.keelson.client.recipe.ServiceRegistry;
import dev.keelson.client.shedlock.JobLock;
import dev.keelson.client.shedlock.KeelsonLockProvider;
import io.grpc.NameResolver;
import io.grpc.SynchronizationContext;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import net.javacrumbs.shedlock.core.LockConfiguration;

/** The rows of the fault matrix, by the class that each covers. */
final class Subjects {

  static final List<Map.Entry<Class<?>, Subject.Factory>> ALL =
      List.of(
          lock(
              DistributedLock.class,
              false,
              scene ->
                  (session, name) -> new DistributedLock(scene.service, name, scene.ttl).acquire()),
          lock(
              FencedMutex.class,
              true,
              scene -> (session, name) -> new FencedMutex(scene.service, session, name).lock()),
          lock(
              Semaphore.class,
              false,
              scene ->
                  (session, name) -> new Semaphore(scene.service, name, 1, scene.ttl).acquire()),
          lock(
              Semaphore.class,
              true,
              scene -> (session, name) -> new Semaphore(scene.service, session, name, 1).acquire()),
          lock(
              ReadWriteLock.class,
              false,
              scene ->
                  (session, name) ->
                      new ReadWriteLock(scene.service, name, scene.ttl).lockForWriting()),
          lock(
              ReadWriteLock.class,
              true,
              scene ->
                  (session, name) ->
                      new ReadWriteLock(scene.service, session, name).lockForWriting()),
          lock(
              Election.class,
              true,
              scene ->
                  (session, name) ->
                      new Election(scene.service, name).campaign(session, Bytes.EMPTY).ownership()),
          Map.entry(DistributedLock.class, Subjects::formerOwners),
          Map.entry(LeaderSelector.class, Subjects::selector),
          Map.entry(Controller.class, Subjects::controller),
          Map.entry(Cache.class, Subjects::cache),
          Map.entry(DoubleBufferedConfiguration.class, Subjects::configuration),
          Map.entry(ServiceRegistry.class, Subjects::registry),
          Map.entry(GrpcEndpoints.class, Subjects::grpcEndpoint),
          Map.entry(KeelsonNameResolverProvider.class, Subjects::resolver),
          Map.entry(Barrier.class, Subjects::barrier),
          Map.entry(DistributedQueue.class, Subjects::queue),
          Map.entry(AcknowledgedQueue.class, Subjects::acknowledgedQueue),
          Map.entry(AtomicCounter.class, Subjects::counter),
          Map.entry(KeelsonLockProvider.class, Subjects::jobLock));

  private Subjects() {}

  private static Map.Entry<Class<?>, Subject.Factory> lock(
      Class<?> type, boolean onSession, Function<Scene, LockSubject.Kind> kind) {
    String name = type.getSimpleName() + (onSession ? "-on-session" : "");
    return Map.entry(type, scene -> new LockSubject(scene, name, onSession, kind.apply(scene)));
  }

  /** A restore brings back the keys of these locks. */
  private static Subject formerOwners(Scene scene) throws InterruptedException {
    var lost = new DistributedLock(scene.service, "former", scene.ttl).acquire();
    var job = new KeelsonLockProvider(scene.service, "former").lock(job("job")).orElseThrow();
    var fence = JobLock.current();
    var guards = List.of(lost.guard(), fence.guard());
    return subject(
        () -> {
          job.unlock();
          scene.admin.kv().delete(lost.key());
          eventually(() -> assertThat(lost.isHeld()).isFalse());
          return () -> {
            assertThatThrownBy(() -> lost.run(Txn.of())).isInstanceOf(OwnershipLostException.class);
            assertThatThrownBy(() -> fence.run(Txn.of()))
                .isInstanceOf(OwnershipLostException.class);
            assertThat(guards)
                .noneMatch(guard -> scene.admin.kv().run(Txn.when(guard)).succeeded());
          };
        });
  }

  private static LockConfiguration job(String name) {
    return new LockConfiguration(Instant.now(), name, Duration.ofMinutes(10), Duration.ZERO);
  }

  private static Subject selector(Scene scene) {
    var running = new CopyOnWriteArrayList<Long>();
    var overlaps = new AtomicInteger();
    LeaderSelector.Task task =
        leadership -> {
          Long token = leadership.ownership().token();
          overlaps.addAndGet(running.size());
          running.add(token);
          try {
            new CountDownLatch(1).await();
          } finally {
            running.remove(token);
          }
        };
    var election = new Election(scene.admin, "selector");
    Runnable oneLeads =
        () ->
            eventually(
                () ->
                    assertThat(election.leader().map(Election.Leader::token).stream().toList())
                        .hasSize(1)
                        .isEqualTo(List.copyOf(running)));
    return subject(
        () -> {
          var selector = LeaderSelector.of(scene.service, "selector").ttl(scene.ttl).start(task);
          oneLeads.run();
          return () -> {
            selector.close();
            eventually(() -> assertThat(election.leader()).isEmpty());
            assertThat(overlaps).hasValue(0);
          };
        },
        oneLeads);
  }

  private static Subject controller(Scene scene) {
    Consumer<String> isCopied =
        value -> {
          eventually(() -> scene.admin.kv().put("in/a", value));
          eventually(
              () -> assertThat(scene.admin.kv().get("out/a").map(KeyValue::text)).contains(value));
        };
    return subject(
        () -> {
          var controller =
              Controller.of(scene.service, "in/", Codec.UTF8)
                  .leader(LeaderSelector.of(scene.service, "controller").ttl(scene.ttl))
                  .start(
                      (key, value, context) -> {
                        context.run(Put.of("out/" + key, value.orElse("")));
                        return Result.done();
                      });
          isCopied.accept("before");
          return () -> {
            isCopied.accept("after");
            controller.close();
          };
        });
  }

  private static Subject cache(Scene scene) {
    scene.admin.kv().put("cached/1", "old");
    return subject(
        () -> {
          scene.admin.kv().put("cached/1", "new");
          scene.admin.kv().put("cached/2", "new");
          var cache = Cache.of(scene.service, KeyRange.prefix("cached/"), Codec.BYTES).start();
          return () -> {
            eventually(() -> scene.admin.kv().put("cached/3", "after"));
            eventually(
                () -> {
                  assertThat(cache.snapshot())
                      .isEqualTo(
                          scene.stored("cached/").stream()
                              .collect(Collectors.toMap(KeyValue::key, KeyValue::value)));
                  assertThat(cache.isFollowing()).isTrue();
                });
            cache.close();
          };
        });
  }

  private static Subject configuration(Scene scene) {
    var published = new DoubleBufferedConfiguration(scene.admin, "configuration");
    published.publish(Map.of("a", Bytes.of("old")));
    return subject(
        () -> {
          published.publish(Map.of("b", Bytes.of("new")));
          var seen = new AtomicReference<DoubleBufferedConfiguration.Published>();
          var follower =
              new DoubleBufferedConfiguration(scene.service, "configuration").follow(seen::set);
          return () -> {
            if (scene.fault == Fault.EMPTIED_STORE) {
              assertThat(requireNonNull(seen.get()).entries()).containsOnlyKeys("b");
              published.publish(Map.of("c", Bytes.of("again")));
            }
            eventually(() -> assertThat(seen).hasValue(published.current().orElseThrow()));
            follower.close();
          };
        });
  }

  /** A restore undoes an update of the value, but not the lease. */
  private static Subject registry(Scene scene) {
    var registry = new ServiceRegistry<>(scene.service, "services", Codec.UTF8);
    var key = registry.register("web", "1", "old", scene.ttl);
    return subject(
        () -> {
          key.update(Bytes.of("new"));
          if (scene.fault.refusesCalls()) {
            scene.whileRefused(registry.register("refused", "1", "", scene.ttl)::close);
          }
          return () -> {
            key.close();
            eventually(() -> assertThat(scene.stored("services/")).isEmpty());
          };
        },
        () -> checkRegistered(scene, key, Bytes.of("new")));
  }

  /** A restore brings back the registration of an earlier run of the server. */
  private static Subject grpcEndpoint(Scene scene) {
    var key =
        new AtomicReference<>(
            GrpcEndpoints.register(scene.service, "rpc", "127.0.0.1:1", ofSeconds(2)));
    var value = new AtomicReference<Bytes>();
    return subject(
        () -> {
          requireNonNull(key.get()).close();
          var again = GrpcEndpoints.register(scene.service, "rpc", "127.0.0.1:1", scene.ttl);
          key.set(again);
          value.set(scene.stored("rpc/").get(0).value());
          return again::close;
        },
        () -> checkRegistered(scene, requireNonNull(key.get()), requireNonNull(value.get())));
  }

  private static void checkRegistered(Scene scene, LeasedKey key, Bytes value) {
    boolean expected = !scene.fault.deletesKeys();
    eventually(
        () -> {
          assertThat(key.isRegistered()).as("%s", key.key()).isEqualTo(expected);
          assertThat(scene.admin.kv().get(key.key()).map(KeyValue::value))
              .isEqualTo(Optional.of(value).filter(unused -> expected));
        });
  }

  private static Subject resolver(Scene scene) {
    scene.admin.kv().put("resolved/1", "{\"Addr\":\"127.0.0.1:1\"}");
    var addresses = new AtomicInteger();
    var listener =
        new NameResolver.Listener2() {
          @Override
          public void onResult(NameResolver.ResolutionResult result) {
            var found = result.getAddressesOrError();
            addresses.set(found.hasValue() ? found.getValue().size() : 0);
          }

          @Override
          public void onError(io.grpc.Status error) {
            addresses.set(0);
          }
        };
    return subject(
        () -> {
          scene.admin.kv().put("resolved/2", "{\"Addr\":\"127.0.0.1:2\"}");
          var context = new SynchronizationContext((thread, failure) -> addresses.set(-1));
          var threads = Executors.newScheduledThreadPool(2);
          var arguments =
              NameResolver.Args.newBuilder()
                  .setDefaultPort(1)
                  .setProxyDetector(address -> null)
                  .setSynchronizationContext(context)
                  .setOffloadExecutor(threads)
                  .setScheduledExecutorService(threads)
                  .setServiceConfigParser(
                      new NameResolver.ServiceConfigParser() {
                        @Override
                        public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> raw) {
                          return NameResolver.ConfigOrError.fromConfig(raw);
                        }
                      })
                  .build();
          var provider = new KeelsonNameResolverProvider(scene.service);
          var resolver =
              requireNonNull(
                  provider.newNameResolver(URI.create("keelson:///resolved"), arguments));
          context.execute(() -> resolver.start(listener));
          eventually(() -> assertThat(addresses).hasValue(2));
          return () -> {
            eventually(() -> assertThat(addresses).hasValue(scene.stored("resolved/").size()));
            context.execute(resolver::shutdown);
            threads.shutdownNow();
          };
        });
  }

  private static Subject barrier(Scene scene) {
    return subject(
        () -> {
          var barrier = new Barrier(scene.admin, "barrier");
          barrier.set();
          var waiter =
              scene.waiter(
                  () -> new Barrier(scene.service, "barrier").await(Duration.ofMinutes(10)));
          return () -> {
            if (!scene.fault.isRestore()
                && scene.fault != Fault.EMPTIED_STORE
                && scene.fault != Fault.UNDO) { // which release it
              assertThat(waiter.isDone()).isEqualTo(scene.fault == Fault.INTERRUPT);
              eventually(barrier::release);
            }
            assertThat(waiter.result()).isNotEqualTo(Optional.of(false));
          };
        });
  }

  private static Subject queue(Scene scene) {
    return subject(
        () -> {
          var waiter =
              scene.waiter(
                  () ->
                      new DistributedQueue<>(scene.service, "queue", Codec.UTF8)
                          .take(Duration.ofMinutes(10)));
          return () -> {
            var queue = new DistributedQueue<>(scene.admin, "queue", Codec.UTF8);
            queue.add("element");
            assertThat(waiter.result().orElseGet(queue::poll)).contains("element");
            assertThat(queue.size()).isZero();
          };
        });
  }

  private static Subject acknowledgedQueue(Scene scene) {
    var queue = new AcknowledgedQueue<>(scene.service, "tasks", Codec.UTF8, scene.ttl);
    queue.add("task");
    return subject(
        () -> {
          var first = queue.take();
          var other = new AcknowledgedQueue<>(scene.service, "refused", Codec.UTF8, scene.ttl);
          if (scene.fault.refusesCalls()) {
            other.add("returned");
            scene.whileRefused(other.take()::close);
          }
          var waiter = scene.waiter(queue::take);
          return () -> {
            eventually(() -> assertThat(first.isHeld()).isEqualTo(!scene.fault.endsOwnership()));
            if (first.isHeld()) {
              assertThat(waiter.isDone()).isEqualTo(scene.fault == Fault.INTERRUPT);
            } else {
              assertThatThrownBy(first::acknowledge).isInstanceOf(OwnershipLostException.class);
            }
            first.close();
            if (scene.fault == Fault.EMPTIED_STORE) {
              queue.add("task");
            }
            var again = waiter.result().isPresent() ? waiter.result().get() : queue.take();
            assertThat(again.element()).isEqualTo("task");
            again.acknowledge();
            assertThat(scene.stored("tasks/")).isEmpty();
            eventually(() -> assertThat(scene.stored("refused/claims/")).isEmpty());
          };
        });
  }

  private static Subject counter(Scene scene) {
    var counter = new AtomicCounter(scene.service, "counter");
    return subject(
        () -> {
          counter.add(1);
          boolean isReset = scene.fault.isRestore() || scene.fault == Fault.EMPTIED_STORE;
          return () -> assertThat(counter.add(1)).isEqualTo(isReset ? 1 : 2);
        });
  }

  /** Its lease is not renewed, and outlasts the outage. */
  private static Subject jobLock(Scene scene) {
    return subject(
        () -> {
          if (scene.fault.refusesCalls()) {
            scene.whileRefused(
                new KeelsonLockProvider(scene.service).lock(job("refused")).orElseThrow()::unlock);
          }
          var wanted = job("job");
          var lock = new KeelsonLockProvider(scene.service).lock(wanted).orElseThrow();
          var fence = JobLock.current();
          return () -> {
            var rival = new KeelsonLockProvider(scene.admin).lock(wanted);
            assertThat(rival.isPresent())
                .isEqualTo(
                    scene.fault.endsOwnership()
                        && scene.fault != Fault.OUTAGE
                        && scene.fault != Fault.UNDO);
            if (rival.isPresent() || scene.fault == Fault.UNDO) {
              assertThatThrownBy(() -> fence.run(Txn.of()))
                  .isInstanceOf(OwnershipLostException.class);
            }
            lock.unlock();
            eventually(
                () ->
                    assertThat(scene.stored("shedlock:default:"))
                        .hasSize(rival.isPresent() ? 1 : 0));
          };
        });
  }
}
