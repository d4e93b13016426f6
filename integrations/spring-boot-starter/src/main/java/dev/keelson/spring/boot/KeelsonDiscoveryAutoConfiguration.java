package dev.keelson.spring.boot;

import dev.keelson.client.KeelsonClient;
import dev.keelson.spring.cloud.KeelsonDiscoveryClient;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds service discovery for Spring Cloud, if {@code keelson.discovery.enabled} is set. */
@AutoConfiguration(
    after = KeelsonAutoConfiguration.class,
    beforeName = "org.springframework.cloud.client.CommonsClientAutoConfiguration")
@ConditionalOnBean(KeelsonProperties.class)
@ConditionalOnSingleCandidate(KeelsonClient.class)
@ConditionalOnBooleanProperty("keelson.discovery.enabled")
@ConditionalOnBooleanProperty(name = "spring.cloud.discovery.enabled", matchIfMissing = true)
public final class KeelsonDiscoveryAutoConfiguration {
  private static final String DISCOVERY_CLIENT =
      "org.springframework.cloud.client.discovery.DiscoveryClient";

  KeelsonDiscoveryAutoConfiguration() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = DISCOVERY_CLIENT)
  static final class WithSpringCloud {
    @Bean
    @ConditionalOnMissingBean
    KeelsonDiscoveryClient keelsonDiscoveryClient(
        KeelsonClient client, KeelsonProperties properties) {
      return new KeelsonDiscoveryClient(client, properties.getDiscovery().getPrefix());
    }

    @Bean
    @ConditionalOnBooleanProperty(
        name = {
          "keelson.discovery.register",
          "spring.cloud.service-registry.auto-registration.enabled"
        },
        matchIfMissing = true)
    AutoRegistration keelsonAutoRegistration(
        KeelsonClient client,
        KeelsonDiscoveryClient discovery,
        KeelsonProperties properties,
        ApplicationContext context) {
      return new AutoRegistration(client, discovery, properties.getDiscovery(), context);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingClass(DISCOVERY_CLIENT)
  static final class WithoutSpringCloud {
    WithoutSpringCloud() {
      throw new KeelsonConfigurationException(
          "keelson.discovery.enabled is set, but Spring Cloud is missing",
          "Add the dependency org.springframework.cloud:spring-cloud-commons");
    }
  }
}
