package dev.keelson.spring.boot;

import static dev.keelson.client.matrix.Scene.eventually;
import static dev.keelson.client.matrix.Subject.subject;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.Bytes;
import dev.keelson.client.KeyValue;
import dev.keelson.client.matrix.Fault;
import dev.keelson.client.matrix.Scene;
import dev.keelson.client.matrix.Subject;
import dev.keelson.spring.cloud.KeelsonDiscoveryClient;
import dev.keelson.spring.cloud.KeelsonServiceInstance;
import dev.keelson.spring.integration.KeelsonLockRegistry;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.springframework.boot.Banner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** The Spring adapters as rows of the client's fault matrix. */
final class Adapters {
  static final List<Map.Entry<Class<?>, Subject.Factory>> ALL =
      List.of(
          Map.entry(KeelsonLockRegistry.class, Adapters::lock),
          Map.entry(KeelsonLockRegistry.class, Adapters::leader),
          Map.entry(KeelsonDiscoveryClient.class, Adapters::discovery),
          Map.entry(AutoRegistration.class, Adapters::registration),
          Map.entry(ConfigWatcher.class, Adapters::configuration));

  private Adapters() {}

  private static Subject lock(Scene scene) {
    var registry = new KeelsonLockRegistry(scene.service, "locks/", scene.ttl);
    Lock lock = registry.obtain("a");
    Lock rival = new KeelsonLockRegistry(scene.service, "locks/", scene.ttl).obtain("a");
    var lost = new AtomicBoolean();
    return subject(
        () -> {
          assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
          var owner = registry.ownership("a");
          owner.onLoss(() -> lost.set(true));
          var waiter = scene.waiter(() -> lockAndUnlock(rival));
          return () -> {
            eventually(
                () -> assertThat(scene.isStored(owner)).isEqualTo(!scene.fault.endsOwnership()));
            if (scene.fault.endsOwnership()) {
              assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
            } else {
              assertThat(waiter.isDone()).isEqualTo(scene.fault == Fault.INTERRUPT);
              lock.unlock();
            }
            assertThat(waiter.result().isPresent()).isEqualTo(scene.fault != Fault.INTERRUPT);
            eventually(() -> assertThat(scene.stored("locks/")).isEmpty());
          };
        },
        () -> eventually(() -> assertThat(lost.get()).isEqualTo(scene.fault.endsOwnership())));
  }

  private static boolean lockAndUnlock(Lock lock) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      return true;
    } finally {
      lock.unlock();
    }
  }

  private static Subject leader(Scene scene) {
    var events = new CopyOnWriteArrayList<String>();
    var candidate =
        new DefaultCandidate("one", "poller") {
          @Override
          public void onGranted(Context context) {
            events.add("granted");
          }

          @Override
          public void onRevoked(Context context) {
            events.add("revoked");
          }
        };
    var initiator =
        new LockRegistryLeaderInitiator(
            new KeelsonLockRegistry(scene.service, "leaders/", scene.ttl), candidate);
    Consumer<List<String>> leadsAfter =
        expected ->
            eventually(
                () -> {
                  // On a slow machine, the short lease of an outage can be lost more than once.
                  if (scene.fault == Fault.OUTAGE) {
                    assertThat(events).endsWith(expected.toArray(String[]::new));
                  } else {
                    assertThat(events).isEqualTo(expected);
                  }
                  assertThat(initiator.getContext().isLeader()).isTrue();
                  assertThat(scene.stored("leaders/")).hasSize(1);
                });
    return subject(
        () -> {
          initiator.start();
          leadsAfter.accept(List.of("granted"));
          return () -> {
            initiator.destroy();
            eventually(() -> assertThat(scene.stored("leaders/")).isEmpty());
          };
        },
        () ->
            leadsAfter.accept(
                scene.fault.endsOwnership()
                    ? List.of("granted", "revoked", "granted")
                    : List.of("granted")));
  }

  private static Subject discovery(Scene scene) {
    Consumer<Integer> add =
        port -> {
          var instance = new KeelsonServiceInstance("web", "host", port, false, Map.of());
          try (var registrar = new KeelsonDiscoveryClient(scene.admin, "staged");
              var key = registrar.register(instance, Duration.ofMinutes(10))) {
            var value = scene.admin.kv().get(key.key()).orElseThrow().value();
            scene.admin.kv().put(Bytes.of("found/web/" + port), value);
          }
        };
    add.accept(1);
    return subject(
        () -> {
          add.accept(2);
          var discovery = new KeelsonDiscoveryClient(scene.service, "found");
          assertThat(discovery.getInstances("web")).hasSize(2);
          return () -> {
            eventually(() -> add.accept(3));
            eventually(
                () ->
                    assertThat(discovery.getInstances("web"))
                        .map(ServiceInstance::getPort)
                        .map(port -> "found/web/" + port)
                        .isEqualTo(
                            scene.stored("found/").stream().map(kv -> kv.key().utf8()).toList()));
            discovery.close();
          };
        });
  }

  private static Subject registration(Scene scene) {
    Consumer<Integer> isListed =
        count -> eventually(() -> assertThat(scene.stored("services/shop/")).hasSize(count));
    return subject(
        () -> {
          var application =
              start(
                  scene,
                  "spring.application.name=shop",
                  "keelson.discovery.enabled=true",
                  "keelson.discovery.host=host",
                  "keelson.discovery.port=80",
                  "keelson.discovery.ttl=" + scene.ttl);
          isListed.accept(1);
          scene.whileRefused(
              () -> {
                AvailabilityChangeEvent.publish(application, ReadinessState.REFUSING_TRAFFIC);
                AvailabilityChangeEvent.publish(application, ReadinessState.ACCEPTING_TRAFFIC);
              });
          return () -> {
            application.close();
            isListed.accept(0);
          };
        },
        () -> isListed.accept(1));
  }

  /** The compaction deletes one of these keys. */
  private static Subject configuration(Scene scene) {
    scene.admin.kv().put("cached/1", "old");
    var application = new AtomicReference<ConfigurableApplicationContext>();
    Runnable agrees =
        () ->
            eventually(
                () -> {
                  var environment = requireNonNull(application.get()).getEnvironment();
                  for (String name : List.of("1", "2", "3")) {
                    assertThat(Optional.ofNullable(environment.getProperty(name)))
                        .isEqualTo(scene.admin.kv().get("cached/" + name).map(KeyValue::text));
                  }
                });
    return subject(
        () -> {
          scene.admin.kv().put("cached/1", "new");
          scene.admin.kv().put("cached/2", "new");
          application.set(start(scene, "spring.config.import=keelson:cached/"));
          return () -> {
            eventually(() -> scene.admin.kv().put("cached/3", "after"));
            agrees.run();
            requireNonNull(application.get()).close();
          };
        },
        agrees);
  }

  /** Only the import at startup uses the endpoint. */
  private static ConfigurableApplicationContext start(Scene scene, String... properties) {
    return new SpringApplicationBuilder(DiscoveryTest.Service.class)
        .bannerMode(Banner.Mode.OFF)
        .registerShutdownHook(false)
        .initializers(
            context -> context.getBeanFactory().registerSingleton("client", scene.service))
        .properties("keelson.endpoints=" + scene.adminEndpoint, "keelson.config.timeout=60s")
        .properties(properties)
        .run();
  }
}
