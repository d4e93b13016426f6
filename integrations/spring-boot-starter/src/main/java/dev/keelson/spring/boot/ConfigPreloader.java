package dev.keelson.spring.boot;

import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/** Reads the {@code keelson:} imports at startup, with a client that it closes afterwards. */
final class ConfigPreloader
    implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
  private static final String NEVER_REFRESHABLE = "spring.cloud.refresh.never-refreshable";
  private static final String GATEWAY_LOCATOR =
      "org.springframework.cloud.gateway.discovery.DiscoveryLocatorProperties";

  /** After Boot has loaded its configuration files (+10), and before it sets up logging (+20). */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE + 15;
  }

  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
    ConfigurableEnvironment environment = event.getEnvironment();

    var config = new ImportedConfig(environment);
    config.adoptMarkers();
    if (config.locations().isEmpty()) {
      return;
    }
    keepGatewayRoutes(environment);
    Binder binder = Binder.get(environment);
    var properties = binder.bindOrCreate("keelson", KeelsonProperties.class);
    if (properties.isEnabled() && properties.getConfig().isPreload()) {
      PropertyChecks.checkSettings(properties, environment);
      read(
          config,
          properties,
          new PropertiesConnectionDetails(properties, n -> bundle(binder, n)),
          event.getSpringApplication());
    }
  }

  /** A refresh of Spring Cloud 2026.0 clears the predicates of the gateway's discovered routes. */
  private static void keepGatewayRoutes(ConfigurableEnvironment environment) {
    if (ClassUtils.isPresent(GATEWAY_LOCATOR, null)
        && !environment.containsProperty(NEVER_REFRESHABLE)) {
      // The first class is Spring Cloud's own default.
      String beans = "com.zaxxer.hikari.HikariDataSource," + GATEWAY_LOCATOR;
      environment
          .getPropertySources()
          .addLast(
              new MapPropertySource(
                  "refresh defaults of Keelson", Map.of(NEVER_REFRESHABLE, beans)));
    }
  }

  private static void read(
      ImportedConfig config,
      KeelsonProperties properties,
      KeelsonConnectionDetails details,
      SpringApplication application) {
    var builder = ClientBuilders.of(properties, details);
    try (KeelsonClient client = builder.callTimeout(properties.getConfig().getTimeout()).build()) {
      config.read(
          client,
          invalid -> {
            // A value that only looks like a document must not stop an application that ran before.
            if (properties.getConfig().getFormat() != KeelsonProperties.Config.Format.AUTO) {
              throw invalid;
            }
            application.addInitializers(
                context -> LogFactory.getLog(ConfigPreloader.class).error(invalid.getMessage()));
          },
          skipped ->
              application.addInitializers(
                  context -> LogFactory.getLog(ConfigPreloader.class).warn(skipped)));
    } catch (AccessDeniedException e) {
      throw new KeelsonConfigurationException(
          "Failed to import " + config.locations() + ": " + e.getMessage(),
          "Check keelson.username, keelson.password and the permissions of the user",
          e);
    } catch (KeelsonException e) {
      if (!config.missing().isEmpty()) {
        throw new KeelsonConfigurationException(
            "Failed to import %s from %s: %s"
                .formatted(config.missing(), details.getEndpoints(), e.getMessage()),
            "Check keelson.endpoints and the cluster, or prefix the import with 'optional:' to"
                + " start without it",
            e);
      }
    }
    List<ConfigImport> missing = config.missing();
    if (!missing.isEmpty()) {
      throw new KeelsonConfigurationException(
          "No key starts with '" + properties.getNamespace() + missing.get(0).prefix() + "'",
          "Correct spring.config.import, write the keys, or prefix the import with 'optional:'");
    }
  }

  /** The registry of bundles is a bean, which does not exist yet. */
  private static @Nullable SslBundle bundle(Binder binder, String name) {
    var bundles = binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
    var pem = bundles.getPem().get(name);
    if (pem != null) {
      return PropertiesSslBundle.get(pem);
    }
    var jks = bundles.getJks().get(name);
    return jks == null ? null : PropertiesSslBundle.get(jks);
  }
}
