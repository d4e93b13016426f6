package dev.keelson.spring.boot;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.shedlock.KeelsonLockProvider;
import dev.keelson.spring.integration.KeelsonLockRegistry;
import dev.keelson.spring.integration.KeelsonLockRegistry6;
import java.util.Objects;
import java.util.UUID;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** Adds locks for ShedLock and Spring Integration, if the application has these libraries. */
@AutoConfiguration(after = KeelsonAutoConfiguration.class)
@ConditionalOnBean(KeelsonProperties.class)
@ConditionalOnSingleCandidate(KeelsonClient.class)
public final class KeelsonLocksAutoConfiguration {
  private static final String SINCE_INTEGRATION_7 =
      "org.springframework.integration.support.locks.DistributedLock";
  private static final String REGISTRY_ENABLED = "keelson.lock-registry.enabled";

  KeelsonLocksAutoConfiguration() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  @ConditionalOnBooleanProperty(name = "keelson.shedlock.enabled", matchIfMissing = true)
  static final class ShedLock {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    KeelsonLockProvider keelsonLockProvider(KeelsonClient client, KeelsonProperties properties) {
      var settings = properties.getShedlock();
      return new KeelsonLockProvider(
          client.within(settings.getTimeout()), settings.getEnvironment());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = SINCE_INTEGRATION_7)
  @ConditionalOnBooleanProperty(name = REGISTRY_ENABLED, matchIfMissing = true)
  static final class Integration7 {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    KeelsonLockRegistry keelsonLockRegistry(KeelsonClient client, KeelsonProperties properties) {
      var settings = properties.getLockRegistry();
      return new KeelsonLockRegistry(client, settings.getPrefix(), settings.getTtl());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  @ConditionalOnMissingClass(SINCE_INTEGRATION_7)
  @ConditionalOnBooleanProperty(name = REGISTRY_ENABLED, matchIfMissing = true)
  static final class Integration6 {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    KeelsonLockRegistry6 keelsonLockRegistry(KeelsonClient client, KeelsonProperties properties) {
      var settings = properties.getLockRegistry();
      return new KeelsonLockRegistry6(client, settings.getPrefix(), settings.getTtl());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  @ConditionalOnBooleanProperty(name = REGISTRY_ENABLED, matchIfMissing = true)
  @ConditionalOnProperty("keelson.lock-registry.leader-role")
  static final class Leader {
    @Bean
    @ConditionalOnMissingBean
    @SuppressWarnings("rawtypes") // Spring fails to read a type argument that version 6 lacks
    LockRegistryLeaderInitiator keelsonLeaderInitiator(
        LockRegistry registry, KeelsonProperties properties) {
      String role = Objects.requireNonNull(properties.getLockRegistry().getLeaderRole());
      return new LockRegistryLeaderInitiator(
          registry, new DefaultCandidate(UUID.randomUUID().toString(), role));
    }
  }
}
