package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.KeelsonClient;
import dev.keelson.testkit.Endpoints;
import dev.keelson.testkit.KeelsonCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.util.ClassUtils;
import org.springframework.web.client.RestClient;

@KeelsonCluster
class GreeterTest {
  private static final boolean IS_GATEWAY =
      ClassUtils.isPresent("org.springframework.cloud.gateway.route.Route", null);
  private static final Duration LONG = Duration.ofMinutes(1);

  private final List<String> endpoints;
  private final Deque<ConfigurableApplicationContext> instances = new ArrayDeque<>();
  private final Set<String> responded = ConcurrentHashMap.newKeySet();
  private final Set<String> failures = ConcurrentHashMap.newKeySet();

  GreeterTest(@Endpoints List<String> endpoints) {
    this.endpoints = endpoints;
  }

  @Test
  void rollingRestartUnderLoadFailsNoRequest() throws InterruptedException {
    var load = Executors.newScheduledThreadPool(4);
    try (var caller = start("caller")) {
      var direct = RestClient.create(caller.getBean(Registration.class).getUri());
      var client =
          IS_GATEWAY ? direct : caller.getBean("balancedClient", RestClient.Builder.class).build();
      Supplier<String> call =
          () ->
              client
                  .get()
                  .uri(IS_GATEWAY ? "/greeter/instance" : "http://greeter/instance")
                  .retrieve()
                  .body(String.class);
      // A change of the configuration must not break the routes.
      caller.getBean(KeelsonClient.class).kv().put("config/greeting", "hello");
      instances.add(start("greeter"));
      await().atMost(LONG).ignoreExceptions().until(() -> call.get() != null);
      for (int i = 0; i < 4; i++) {
        var unused = load.scheduleWithFixedDelay(() -> send(call), 0, 50, TimeUnit.MILLISECONDS);
      }
      addInstance();

      for (int i = 0; i < 2; i++) {
        instances.remove().close();
        addInstance();
      }

      load.shutdown();
      assertThat(load.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
      assertThat(failures).isEmpty();
      assertThat(direct.get().uri("/actuator/health").retrieve().body(String.class))
          .contains("keelsonRegistration", "discoveryComposite")
          .doesNotContain("UNKNOWN");
    } finally {
      load.shutdownNow();
      instances.parallelStream().forEach(ConfigurableApplicationContext::close);
    }
  }

  private void send(Supplier<String> call) {
    try {
      responded.add(call.get());
    } catch (RuntimeException e) {
      failures.add(e.toString());
    }
  }

  private void addInstance() {
    var instance = start("greeter");
    instances.add(instance);
    String id = instance.getBean(Registration.class).getInstanceId();
    await().atMost(LONG).until(() -> responded.contains(id));
  }

  private ConfigurableApplicationContext start(String name) {
    var application = new SpringApplication(Greeter.class);
    if (ClassUtils.isPresent("reactor.netty.http.HttpResources", null)) {
      application.addInitializers(
          context -> context.getBeanFactory().registerSingleton("resources", ownEventLoops()));
    }
    return application.run(
        "--spring.application.name=" + name,
        "--keelson.endpoints=" + String.join(",", endpoints),
        "--keelson.health.timeout=60s",
        "--spring.config.import=optional:keelson:config/",
        "--spring.cloud.gateway.server.webflux.discovery.locator.enabled=true",
        "--management.endpoint.health.show-details=always",
        "--server.address=127.0.0.1",
        "--server.port=0");
  }

  /** By default, an application that stops also stops the event loops of the others in its JVM. */
  private static Object ownEventLoops() {
    var resources = new ReactorResourceFactory();
    resources.setUseGlobalResources(false);
    return resources;
  }
}
