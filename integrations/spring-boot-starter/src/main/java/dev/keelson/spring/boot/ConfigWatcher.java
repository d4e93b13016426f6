package dev.keelson.spring.boot;

import dev.keelson.api.keys.DisplayText;
import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.client.ClientClosedException;
import dev.keelson.client.Coordination;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;

/**
 * Keeps imported configuration up to date. Its thread reads all imports at one revision, and again
 * whenever they may have changed.
 */
final class ConfigWatcher implements SmartLifecycle {
  private static final Log LOG = LogFactory.getLog(ConfigWatcher.class);
  private static final String REFRESH_SCOPE =
      "org.springframework.cloud.context.scope.refresh.RefreshScope";
  private static final long RETRY_MILLIS = 1_000;

  private final ObjectProvider<KeelsonClient> clients;
  private final boolean watch;
  private final ConfigurableApplicationContext context;
  private final ImportedConfig config;
  private volatile @Nullable Thread thread;

  ConfigWatcher(
      ObjectProvider<KeelsonClient> clients,
      boolean watch,
      ConfigurableApplicationContext context) {
    this.clients = clients;
    this.watch = watch;
    this.context = context;
    this.config = new ImportedConfig(context.getEnvironment());
  }

  @Override
  public void start() {
    if (config.locations().isEmpty() || (!watch && config.revision() > 0)) {
      return;
    }
    if (config.revision() == 0) {
      LOG.warn("Starting without " + config.locations() + ", which is read in the background");
    }
    KeelsonClient client = clients.getObject();
    var started = new Thread(() -> follow(client), "keelson-config");
    started.setDaemon(true);
    thread = started;
    started.start();
  }

  @Override
  public void stop() {
    Thread running = thread;
    thread = null;
    if (running != null) {
      running.interrupt();
    }
  }

  @Override
  public boolean isRunning() {
    return thread != null;
  }

  private boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }

  private void follow(KeelsonClient client) {
    var failing = new AtomicBoolean();
    Coordination.Step<Boolean> update =
        attempt -> {
          config.ranges().forEach(attempt::retryOnChange);
          publish(
              config.read(
                  client,
                  invalid -> LOG.error(invalid.getMessage() + " Its properties are not updated."),
                  LOG::warn));
          failing.set(false);
          return watch && isCurrent() ? Optional.empty() : Optional.of(true);
        };
    try {
      while (isCurrent()) {
        try {
          var unused =
              client.coordination().await(config.locations().toString(), Deadline.never(), update);
          return;
        } catch (ClientClosedException e) {
          return;
        } catch (KeelsonException e) {
          if (!failing.getAndSet(true) && isCurrent()) {
            LOG.warn(
                "Failed to update "
                    + config.locations()
                    + ", retrying: "
                    + DisplayText.line(String.valueOf(e.getMessage())));
          }
          TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // by stop()
    }
  }

  private void publish(Set<String> names) {
    if (names.isEmpty() || !isCurrent()) {
      return;
    }
    LOG.info(
        "Configuration changed at revision "
            + config.revision()
            + ": "
            + DisplayText.line(names.toString()));
    if (ClassUtils.isPresent(REFRESH_SCOPE, ConfigWatcher.class.getClassLoader())) {
      attempt(() -> SpringCloud.rebind(context, names));
      attempt(() -> SpringCloud.refreshScope(context));
    }
    attempt(() -> context.publishEvent(new KeelsonConfigChangedEvent(config.revision(), names)));
  }

  /** A bean that rejects a value must not keep the corrected value from arriving. */
  private static void attempt(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOG.error("Failed to apply the changed configuration", EscapingLogger.escaped(e));
    }
  }

  /** The steps of Spring Cloud's refresh, without loading every other import again. */
  private static final class SpringCloud {
    static void rebind(ConfigurableApplicationContext context, Set<String> names) {
      context.publishEvent(new EnvironmentChangeEvent(context, names));
    }

    static void refreshScope(ConfigurableApplicationContext context) {
      context.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
    }
  }
}
