package dev.keelson.spring.boot;

import dev.keelson.client.KeelsonClient;
import dev.keelson.spring.cloud.KeelsonDiscoveryClient;
import dev.keelson.spring.cloud.KeelsonReactiveDiscoveryClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;

/** Adds service discovery for Spring Cloud, if {@code keelson.discovery.enabled} is set. */
@AutoConfiguration(
    after = KeelsonAutoConfiguration.class,
    beforeName = {
      "org.springframework.cloud.client.CommonsClientAutoConfiguration",
      "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration"
    })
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
        KeelsonClient client, KeelsonProperties properties, ApplicationContext context) {
      var discovery = new KeelsonDiscoveryClient(client, properties.getDiscovery().getPrefix());
      // The gateway reloads its routes when this value changes. Its reloads can overlap, and an
      // older result then wins, so each change is announced twice.
      Runnable announce = () -> context.publishEvent(new HeartbeatEvent(discovery, new Object()));
      var known = new AtomicReference<List<String>>();
      discovery.onChange(
          services -> {
            if (!services.equals(known.getAndSet(services))) {
              client.coordination().schedule(Duration.ofSeconds(2), announce);
              announce.run();
            }
          });
      return discovery;
    }

    @Bean
    static DiscoveryHealth keelsonDiscoveryHealth(ApplicationContext context) {
      return new DiscoveryHealth(context);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      name = {
        DISCOVERY_CLIENT,
        "reactor.core.publisher.Flux",
        "org.springframework.web.reactive.function.client.WebClient"
      })
  @ConditionalOnBooleanProperty(
      name = "spring.cloud.discovery.reactive.enabled",
      matchIfMissing = true)
  static final class Reactive {
    @Bean
    @ConditionalOnMissingBean
    KeelsonReactiveDiscoveryClient keelsonReactiveDiscoveryClient(
        KeelsonDiscoveryClient discovery, ObjectProvider<ReactiveDiscoveryClient> registries) {
      return new KeelsonReactiveDiscoveryClient(discovery, registries);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = DISCOVERY_CLIENT)
  @ConditionalOnBooleanProperty(
      name = {
        "keelson.discovery.register",
        "spring.cloud.service-registry.auto-registration.enabled"
      },
      matchIfMissing = true)
  static final class Registering {
    /** During a migration, the registration of another registry takes precedence. */
    @Bean
    @Fallback
    ApplicationRegistration keelsonRegistration(
        KeelsonProperties properties, Environment environment) {
      return new ApplicationRegistration(properties.getDiscovery(), environment);
    }

    @Bean
    AutoRegistration keelsonAutoRegistration(
        KeelsonClient client,
        KeelsonDiscoveryClient discovery,
        ApplicationRegistration registration,
        KeelsonProperties properties,
        ApplicationContext context) {
      return new AutoRegistration(
          client, discovery, registration, properties.getDiscovery(), context);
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
