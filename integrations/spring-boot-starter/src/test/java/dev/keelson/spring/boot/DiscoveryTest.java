package dev.keelson.spring.boot;

import static dev.keelson.spring.boot.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Quota;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.spring.cloud.KeelsonDiscoveryClient;
import dev.keelson.spring.cloud.KeelsonReactiveDiscoveryClient;
import dev.keelson.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

@Tag("safety")
@Timeout(300)
class DiscoveryTest {
  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({
    KeelsonAutoConfiguration.class,
    KeelsonDiscoveryAutoConfiguration.class
  })
  static class Service {}

  private static ConfigurableApplicationContext start(String endpoint, String... properties) {
    var common = Stream.of("keelson.endpoints=" + endpoint, "keelson.discovery.enabled=true");
    return Applications.start(
        Service.class, Stream.concat(common, Stream.of(properties)).toArray(String[]::new));
  }

  @Test
  void serviceThatStartsDuringAnOutageIsFoundUntilItStops() {
    try (var cluster = EmbeddedCluster.start(1);
        var caller = start(cluster.endpoint(0), "keelson.discovery.register=false")) {
      var discovery = caller.getBean(DiscoveryClient.class);
      caller.getBean(KeelsonClient.class).kv().put("services/other/1", "not JSON");
      assertThat(discovery.getServices()).isEmpty();
      cluster.kill(0);

      var shop =
          start(
              cluster.endpoint(0),
              "spring.application.name=Shop",
              "keelson.discovery.host=fd00::7",
              "keelson.discovery.port=8443",
              "keelson.discovery.ttl=1h",
              "keelson.discovery.metadata.zone=a",
              "server.ssl.bundle=web");
      cluster.restore();

      await().until(() -> discovery.getServices().equals(List.of("Shop")));
      ServiceInstance found = discovery.getInstances("shop").get(0);
      assertThat(found.getUri()).hasToString("https://[fd00::7]:8443");
      assertThat(found.getMetadata()).isEqualTo(Map.of("zone", "a"));
      shop.close();
      await().until(() -> discovery.getInstances("shop").isEmpty());
    }
  }

  @Test
  void instanceIsListedExactlyWhileItIsReady() {
    var random = new Random(Seeds.one(DiscoveryTest.class));
    try (var cluster = EmbeddedCluster.start(1);
        var admin = KeelsonClient.connect(cluster.endpoint(0));
        var shop =
            start(
                cluster.endpoint(0),
                "spring.application.name=shop",
                "keelson.discovery.host=host",
                "keelson.discovery.port=80",
                "keelson.discovery.ttl=1h")) {
      assertThat(shop.getBean(Registration.class).getUri()).hasToString("http://host:80");
      var reactive = new KeelsonReactiveDiscoveryClient(shop.getBean(KeelsonDiscoveryClient.class));
      var health = shop.getBean(RegistrationHealth.class);
      // A refresh can bind an invalid address, which must not stop the registration.
      shop.getBean(KeelsonProperties.class).getDiscovery().setHost("not a host");
      boolean ready = true;
      for (int step = 0; step < 60; step++) {
        switch (random.nextInt(3)) {
          case 0 -> admin.kv().run(Delete.prefix("services/"));
          case 1 -> admin.leases().list().forEach(admin.leases()::revoke);
          default -> {
            ready = !ready;
            AvailabilityChangeEvent.publish(
                shop, ready ? ReadinessState.ACCEPTING_TRAFFIC : ReadinessState.REFUSING_TRAFFIC);
          }
        }
        long expected = ready ? 1 : 0;
        await()
            .untilAsserted(
                () -> {
                  assertThat(admin.kv().run(Get.prefix("services/")).count()).isEqualTo(expected);
                  assertThat(reactive.getInstances("shop").count().block()).isEqualTo(expected);
                  assertThat(health.health().status()).isEqualTo(expected == 1 ? "UP" : "UNKNOWN");
                });
      }

      admin.quotas().set(Quota.of("services/").withMaxBytes(1));
      admin.kv().run(Delete.prefix("services/"));
      AvailabilityChangeEvent.publish(shop, ReadinessState.ACCEPTING_TRAFFIC);
      await().until(() -> health.health().toString().matches(".*DOWN.*quota exceeded.*"));
      admin.quotas().delete("services/");
      await().until(() -> health.health().status().equals("UP"));
    }
  }

  @Test
  void invalidPropertiesFailTheStartup() {
    String endpoint = Applications.closedEndpoint();
    Map.of(
            "keelson.enabled=nope", "keelson.enabled is 'nope'",
            "keelson.shedlock.enabled=yes", "keelson.shedlock.enabled is 'yes'",
            "keelson.discovery.port=0", "keelson.discovery.port is 0",
            "spring.application.name=", "spring.application.name is not set")
        .forEach(
            (property, message) ->
                assertThatThrownBy(() -> start(endpoint, property))
                    .hasStackTraceContaining(message));
  }
}
