package dev.keelson.spring.boot;

import static dev.keelson.client.Roles.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.Delete;
import dev.keelson.client.Roles;
import dev.keelson.client.Roles.Case;
import dev.keelson.client.Roles.Scene;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.spring.cloud.KeelsonDiscoveryClient;
import dev.keelson.spring.cloud.KeelsonReactiveDiscoveryClient;
import dev.keelson.spring.cloud.KeelsonServiceInstance;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import reactor.core.publisher.Flux;

/** Each feature works with the permissions in the manual, and with those of its first release. */
@Tag("full")
@Tag("safety")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PermissionsTest {
  private static final String CONFIG = "`read` `config/shop/` `config/shop,prod/`";
  private static final String FILES =
      " `config/shop.yml` `config/shop.yaml` `config/shop.properties`"
          + " `config/shop-prod.yml` `config/shop-prod.yaml` `config/shop-prod.properties`";
  private static final String[] LOOKUPS = {
    "keelson.discovery.enabled=true", "keelson.discovery.register=false"
  };

  private static final Map<String, Case> CASES =
      Map.of(
          "Health indicator", new Case("", PermissionsTest::health),
          "Imported configuration", new Case(CONFIG, scene -> config(scene, "auto")),
          "Configuration in the format `files`",
              new Case(CONFIG + FILES, scene -> config(scene, "files")),
          "Registration",
              new Case(
                  "`write` `services/shop/`",
                  PermissionsTest::registration,
                  PermissionsTest::repairedRegistration),
          "Service lookups", new Case("`read` `services/`", PermissionsTest::lookups),
          "ShedLock", new Case("`readwrite` `shedlock:default:NAME`", PermissionsTest::shedLock),
          "Lock registry and leader events",
              new Case("`readwrite` `locks/NAME/`", PermissionsTest::leader));

  private final EmbeddedCluster cluster =
      EmbeddedCluster.builder().flag("bcrypt-cost", "4").start();
  private final Roles roles = new Roles(cluster.endpoints());

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({
    KeelsonAutoConfiguration.class,
    KeelsonDiscoveryAutoConfiguration.class,
    KeelsonHealthAutoConfiguration.class,
    KeelsonLocksAutoConfiguration.class,
    CommonsClientAutoConfiguration.class
  })
  static class Shop {}

  @AfterAll
  void close() {
    roles.close();
    cluster.close();
  }

  @TestFactory
  Stream<DynamicTest> manualListsExactlyThePermissionsOfEachFeature() throws IOException {
    return roles.tests("docs/start/spring-boot.md", CASES);
  }

  @Test
  void serviceThatMayNotListOthersIsUpAndNoticesALaterGrant() {
    try (var scene = roles.scene("`readwrite` `services/shop/`");
        var shop =
            register(
                scene, "spring.cloud.discovery.client.health-indicator.use-services-query=false")) {
      var announced = new AtomicBoolean();
      shop.getBean(KeelsonDiscoveryClient.class).onChange(services -> announced.set(true));
      long start = System.nanoTime();
      for (int i = 0; i < 30; i++) {
        assertThat(discoveryHealth(shop).getStatus()).isEqualTo(Status.UP);
      }
      // The indicator and the retry in the background each try at most once a second.
      int tries = 2 + (int) Duration.ofNanos(System.nanoTime() - start).toSeconds();
      assertThat(scene.denials()).isLessThanOrEqualTo(2 * tries);
      assertThatThrownBy(shop.getBean(DiscoveryClient.class)::getServices)
          .hasMessageEndingWith("needs read permission on the prefix %sservices/", scene.namespace);

      scene.grant("`read` `services/`");

      await().untilTrue(announced);
    }
  }

  @Test
  void serviceThatMayOnlyLookUpOthersIsNotDownAndRegistersAfterAGrant() {
    try (var scene = roles.scene("`read` `services/`");
        var shop = register(scene, "keelson.discovery.ttl=1h")) {
      var registration = shop.getBean(RegistrationHealth.class);
      assertThat(shop.getBean(DiscoveryClient.class).getServices()).isEmpty();
      assertThat(registration.health().status()).isEqualTo("UNKNOWN");
      assertThat(registration.health().toString())
          .contains("needs write permission on the prefix " + scene.namespace + "services/shop/");

      scene.grant("`write` `services/shop/`");

      await().until(() -> registration.health().status().equals("UP"));
    }
  }

  @Test
  void deniedReactiveLookupLeavesAServiceToAnotherRegistry() {
    try (var scene = roles.scene("");
        var discovery = new KeelsonDiscoveryClient(scene.client(), "services/")) {
      var registries = new ArrayList<ReactiveDiscoveryClient>();
      var keelson = new KeelsonReactiveDiscoveryClient(discovery, registries);
      registries.addAll(List.of(keelson, new OtherRegistry()));
      registries.add(new ReactiveCompositeDiscoveryClient(new ArrayList<>(registries)));

      assertThat(keelson.getInstances("other").count().block()).isZero();
      assertThatThrownBy(keelson.getInstances("shop")::blockFirst)
          .isInstanceOf(AccessDeniedException.class)
          .hasMessageContaining("needs read permission");
    }
  }

  @Test
  void deniedImportNamesTheFiles() {
    try (var scene = roles.scene(CONFIG)) {
      assertThatThrownBy(() -> config(scene, "files"))
          .hasMessageContaining("the key %sconfig/shop-prod.yml", scene.namespace);
    }
  }

  private static final class OtherRegistry implements ReactiveDiscoveryClient {
    @Override
    public String description() {
      return "other";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String id) {
      return Flux.<ServiceInstance>just(new DefaultServiceInstance("1", id, "host", 80, false))
          .filter(instance -> id.equals("other"));
    }

    @Override
    public Flux<String> getServices() {
      return Flux.just("other");
    }
  }

  private static ConfigurableApplicationContext start(Scene scene, String... properties) {
    return new SpringApplicationBuilder(Shop.class)
        .bannerMode(Banner.Mode.OFF)
        .registerShutdownHook(false)
        .initializers(
            context ->
                context
                    .getBeanFactory()
                    .registerSingleton(
                        "denials", (KeelsonClientCustomizer) builder -> builder.addObserver(scene)))
        .properties(
            "spring.application.name=shop",
            "spring.profiles.active=prod",
            "keelson.endpoints=" + scene.endpoints().get(0),
            "keelson.namespace=" + scene.namespace,
            "keelson.username=" + Roles.USER,
            "keelson.password=" + Roles.PASSWORD,
            "keelson.call-timeout=60s",
            "keelson.config.timeout=60s",
            "keelson.health.timeout=60s",
            "keelson.shedlock.timeout=60s")
        .run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
  }

  private static void health(Scene scene) {
    try (var shop = start(scene)) {
      assertThat(requireNonNull(shop.getBean(HealthIndicator.class).health()).getStatus())
          .isEqualTo(Status.UP);
    }
  }

  private static void config(Scene scene, String format) {
    try (var shop =
        start(
            scene,
            "spring.config.import=optional:keelson:config/shop/",
            "keelson.config.format=" + format)) {
      scene.admin.kv().put("config/shop,prod/greeting", "hello");
      scene.awaitUndenied(() -> shop.getEnvironment().containsProperty("greeting"));
    }
  }

  /** Returns when the registration has failed, or Spring Cloud has learned of it. */
  private static ConfigurableApplicationContext register(Scene scene, String property) {
    var shop =
        start(
            scene,
            "keelson.discovery.enabled=true",
            "keelson.discovery.host=host",
            "keelson.discovery.port=80",
            property);
    var registration = shop.getBean(RegistrationHealth.class);
    await()
        .until(
            () ->
                registration.health().details().containsKey("error")
                    || !discoveryHealth(shop).getStatus().equals(Status.UNKNOWN));
    return shop;
  }

  private static Health discoveryHealth(ConfigurableApplicationContext shop) {
    return shop.getBean(DiscoveryClientHealthIndicator.class).health();
  }

  private static void registration(Scene scene) {
    try (var shop = register(scene, "keelson.discovery.ttl=1h")) {
      var health = shop.getBean(RegistrationHealth.class).health();
      assertThat(health.status()).as("%s", health).isEqualTo("UP");
      assertThat(discoveryHealth(shop).getStatus()).isEqualTo(Status.UP);
      assertThat(scene.stored("services/shop/")).hasSize(1);
    }
    await().until(() -> scene.stored("services/").isEmpty());
  }

  private static void repairedRegistration(Scene scene) {
    try (var shop = register(scene, "keelson.discovery.ttl=1h")) {
      scene.admin.kv().run(Delete.prefix("services/"));
      scene.awaitUndenied(
          () ->
              !scene.stored("services/").isEmpty()
                  && List.of("shop").equals(discoveryHealth(shop).getDetails().get("services")));
    }
  }

  private static void lookups(Scene scene) {
    var instance = new KeelsonServiceInstance("other", "host", 80, false, Map.of());
    try (var shop = start(scene, LOOKUPS);
        var registry = new KeelsonDiscoveryClient(scene.admin, "services/")) {
      var discovery = shop.getBean(DiscoveryClient.class);
      assertThat(discovery.getServices()).isEmpty();
      var other = registry.register(instance, Roles.LONG);
      scene.awaitUndenied(() -> discovery.getInstances("other").size() == 1);
      other.close();
    }
  }

  private static void shedLock(Scene scene) {
    try (var shop = start(scene)) {
      shop.getBean(LockProvider.class)
          .lock(new LockConfiguration(Instant.now(), "NAME", Roles.LONG, Duration.ZERO))
          .orElseThrow()
          .unlock();
    }
  }

  private static void leader(Scene scene) {
    try (var shop = start(scene, "keelson.lock-registry.leader-role=NAME")) {
      scene.awaitUndenied(shop.getBean(LockRegistryLeaderInitiator.class).getContext()::isLeader);
    }
  }
}
