package dev.keelson.spring.boot;

import static dev.keelson.spring.boot.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.KeelsonClient;
import dev.keelson.embedded.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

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
