package dev.keelson.spring.boot;

import dev.keelson.client.ClientObserver;
import dev.keelson.client.KeelsonClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Creates a {@link KeelsonClient} from the properties, without contacting the cluster. */
@AutoConfiguration
@Conditional(KeelsonAutoConfiguration.Enabled.class)
@EnableConfigurationProperties(KeelsonProperties.class)
public final class KeelsonAutoConfiguration {
  KeelsonAutoConfiguration(KeelsonProperties properties, Environment environment) {
    PropertyChecks.checkSettings(properties, environment);
  }

  @Bean
  @ConditionalOnMissingBean
  KeelsonConnectionDetails keelsonConnectionDetails(
      KeelsonProperties properties, ObjectProvider<SslBundles> bundles) {
    return new PropertiesConnectionDetails(
        properties, name -> find(bundles.getIfAvailable(), name));
  }

  private static @Nullable SslBundle find(@Nullable SslBundles bundles, String name) {
    try {
      return bundles == null ? null : bundles.getBundle(name);
    } catch (NoSuchSslBundleException e) {
      return null;
    }
  }

  @Bean
  @ConditionalOnMissingBean
  KeelsonClient keelsonClient(
      KeelsonProperties properties,
      KeelsonConnectionDetails details,
      ObjectProvider<ClientObserver> observers,
      ObjectProvider<KeelsonClientCustomizer> customizers) {
    var builder = ClientBuilders.of(properties, details);
    observers.orderedStream().forEach(builder::addObserver);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return builder.build();
  }

  @Bean
  ConfigWatcher keelsonConfigWatcher(
      ObjectProvider<KeelsonClient> client,
      KeelsonProperties properties,
      ConfigurableApplicationContext context) {
    return new ConfigWatcher(client, properties.getConfig().isWatch(), context);
  }

  /** Matches if {@code keelson.enabled} is true, and fails if it is neither true nor false. */
  static final class Enabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return PropertyChecks.checkSwitch(context.getEnvironment(), "keelson.enabled");
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static final class Observability {
    @Bean
    ClientObserver keelsonClientObserver(
        ObjectProvider<MeterRegistry> meters, ObjectProvider<ObservationRegistry> observations) {
      return CallObserver.of(meters.getIfUnique(), observations.getIfUnique());
    }
  }
}
