package dev.keelson.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.KeelsonClient;
import dev.keelson.testcontainers.KeelsonContainer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.lifecycle.TestcontainersLifecycleApplicationContextInitializer;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class ServiceConnectionTest {
  private final ApplicationContextRunner runner =
      Applications.runner(Applications.closedEndpoint())
          .withUserConfiguration(Containers.class)
          .withConfiguration(AutoConfigurations.of(ServiceConnectionAutoConfiguration.class));

  @Configuration(proxyBeanMethods = false)
  static class Containers {
    @Bean
    @ServiceConnection
    KeelsonContainer store() {
      return new KeelsonContainer();
    }
  }

  /** Removes the beans before they are created, because creating them needs Docker. */
  @Test
  void containerProvidesTheOnlyConnectionDetails() {
    var names = new ArrayList<String>();
    runner
        .withInitializer(
            context ->
                context.addBeanFactoryPostProcessor(
                    beans -> {
                      names.addAll(
                          List.of(
                              beans.getBeanNamesForType(
                                  KeelsonConnectionDetails.class, true, false)));
                      var registry = (BeanDefinitionRegistry) beans;
                      names.forEach(registry::removeBeanDefinition);
                      List.of("store", "keelsonClient", "keelsonHealthIndicator")
                          .forEach(registry::removeBeanDefinition);
                    }))
        .run(context -> assertThat(names).containsExactly("keelsonDetailsForStore"));
  }

  /** Uses the image that the tests of keelson-testcontainers have built. */
  @Test
  @Tag("extended")
  @EnabledIfSystemProperty(named = "keelson.compose", matches = "true")
  void clientReachesTheContainer() {
    runner
        .withInitializer(new TestcontainersLifecycleApplicationContextInitializer())
        .run(
            context ->
                assertThat(context.getBean(KeelsonClient.class).kv().put("k", "v")).isPositive());
  }
}
