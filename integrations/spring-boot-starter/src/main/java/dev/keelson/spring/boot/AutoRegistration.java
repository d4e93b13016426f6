package dev.keelson.spring.boot;

import dev.keelson.client.KeelsonClient;
import dev.keelson.spring.cloud.KeelsonDiscoveryClient;
import dev.keelson.spring.cloud.KeelsonServiceInstance;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.Environment;

/**
 * Registers the application when it is ready, and removes it before its web server stops. Startup
 * does not wait for the store.
 */
final class AutoRegistration
    implements AutoServiceRegistration, ApplicationListener<ApplicationEvent> {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

  private final KeelsonClient client;
  private final KeelsonDiscoveryClient discovery;
  private final KeelsonProperties.Discovery settings;
  private final ApplicationContext context;
  private final String service;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  AutoRegistration(
      KeelsonClient client,
      KeelsonDiscoveryClient discovery,
      KeelsonProperties.Discovery settings,
      ApplicationContext context) {
    this.client = client;
    this.discovery = discovery;
    this.settings = settings;
    this.context = context;
    this.service = context.getEnvironment().getProperty("spring.application.name", "");
    if (service.isBlank()) {
      throw new KeelsonConfigurationException(
          "spring.application.name is not set, so the application cannot be registered",
          "Set it, or set keelson.discovery.register=false");
    }
  }

  /** Child contexts, such as those of the load balancer, publish their events here too. */
  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event instanceof ApplicationReadyEvent ready
        && context.equals(ready.getApplicationContext())) {
      register(context.getEnvironment());
    } else if (event instanceof ContextClosedEvent end
        && context.equals(end.getApplicationContext())) {
      closed.complete(null);
    }
  }

  private void register(Environment environment) {
    Integer port =
        settings.getPort() != null
            ? settings.getPort()
            : environment.getProperty("local.server.port", Integer.class);
    if (port == null) {
      LogFactory.getLog(AutoRegistration.class)
          .info(
              "Not registering "
                  + service
                  + ": it has no web server and no keelson.discovery.port");
      return;
    }
    var instance =
        new KeelsonServiceInstance(
            service, host(environment), port, isSecure(environment), settings.getMetadata());
    register(instance);
  }

  private void register(KeelsonServiceInstance instance) {
    var done = new AtomicBoolean();
    Runnable attempt =
        () -> {
          if (!closed.isDone()) {
            var unused = closed.thenRun(discovery.register(instance, settings.getTtl())::close);
          }
          done.set(true);
        };
    var coordination = client.coordination();
    var unused =
        coordination
            .retryInBackground("register " + service, attempt)
            .thenRun(
                () -> {
                  if (!done.get()) { // an operator may disarm the alarm or grant the permission
                    coordination.schedule(RETRY_PAUSE, () -> register(instance));
                  }
                });
  }

  private String host(Environment environment) {
    for (String host :
        Arrays.<@Nullable String>asList(
            settings.getHost(),
            environment.getProperty("server.address"),
            environment.getProperty("spring.cloud.client.ip-address"))) {
      if (host != null && !host.isBlank() && !host.matches("0\\.0\\.0\\.0|\\[?::]?")) {
        return host;
      }
    }
    throw new KeelsonConfigurationException(
        "Failed to determine the address of this application", "Set keelson.discovery.host");
  }

  private static boolean isSecure(Environment environment) {
    boolean hasCertificate =
        Stream.of("bundle", "key-store", "certificate")
            .anyMatch(name -> environment.containsProperty("server.ssl." + name));
    return environment.getProperty("server.ssl.enabled", Boolean.class, hasCertificate);
  }
}
