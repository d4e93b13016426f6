package dev.keelson.spring.boot;

import dev.keelson.client.KeelsonClient;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Adds the health indicators {@code keelson} and {@code keelsonRegistration}, which are not in the
 * liveness or readiness group.
 */
@AutoConfiguration(
    after = {KeelsonAutoConfiguration.class, KeelsonDiscoveryAutoConfiguration.class})
@ConditionalOnBean(KeelsonProperties.class)
@ConditionalOnSingleCandidate(KeelsonClient.class)
@ConditionalOnExpression(
    "'${management.health.keelson.enabled:${management.health.defaults.enabled:true}}'"
        + ".equalsIgnoreCase('true')")
public final class KeelsonHealthAutoConfiguration {
  private static final String BEAN = "keelsonHealthIndicator";

  KeelsonHealthAutoConfiguration() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static final class Boot4 {
    @Bean(BEAN)
    @ConditionalOnMissingBean(name = BEAN)
    HealthIndicator indicator(KeelsonClient client, KeelsonProperties properties) {
      return () -> health(HealthProbe.run(client, properties.getHealth().getTimeout()));
    }

    @Bean
    @ConditionalOnBean(RegistrationHealth.class)
    HealthIndicator keelsonRegistrationHealthIndicator(RegistrationHealth registration) {
      return () -> health(registration.health());
    }

    private static Health health(HealthProbe probe) {
      return Health.status(probe.status()).withDetails(probe.details()).build();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  @ConditionalOnMissingClass("org.springframework.boot.health.contributor.HealthIndicator")
  static final class Boot3 {
    @Bean(BEAN)
    @ConditionalOnMissingBean(name = BEAN)
    org.springframework.boot.actuate.health.HealthIndicator indicator(
        KeelsonClient client, KeelsonProperties properties) {
      return () -> health(HealthProbe.run(client, properties.getHealth().getTimeout()));
    }

    @Bean
    @ConditionalOnBean(RegistrationHealth.class)
    org.springframework.boot.actuate.health.HealthIndicator keelsonRegistrationHealthIndicator(
        RegistrationHealth registration) {
      return () -> health(registration.health());
    }

    private static org.springframework.boot.actuate.health.Health health(HealthProbe probe) {
      return org.springframework.boot.actuate.health.Health.status(probe.status())
          .withDetails(probe.details())
          .build();
    }
  }
}
