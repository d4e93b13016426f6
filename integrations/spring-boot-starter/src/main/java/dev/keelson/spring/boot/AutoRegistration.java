package dev.keelson.spring.boot;

import dev.keelson.api.keys.DisplayText;
import dev.keelson.client.Attempt;
import dev.keelson.client.ClientClosedException;
import dev.keelson.client.Coordination;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import dev.keelson.client.LeasedKey;
import dev.keelson.spring.cloud.KeelsonDiscoveryClient;
import dev.keelson.spring.cloud.KeelsonServiceInstance;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Keeps the application listed while it accepts traffic. Its thread does all calls, so neither
 * startup nor the publisher of an event waits for the store.
 */
final class AutoRegistration
    implements AutoServiceRegistration, RegistrationHealth, ApplicationListener<ApplicationEvent> {
  private static final Log LOG = LogFactory.getLog(AutoRegistration.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
  private static final long STOP_MILLIS = 4_000;

  private final KeelsonClient client;
  private final KeelsonDiscoveryClient discovery;
  private final ApplicationRegistration registration;
  private final KeelsonProperties.Discovery settings;
  private final ApplicationContext context;
  private final KeyPermission reading;
  private final KeyPermission writing;

  private volatile @Nullable Thread thread;
  private volatile boolean ready;
  private volatile boolean closed;
  private volatile boolean wasListed;
  private volatile Runnable wakeUp = () -> {};
  private volatile @Nullable LeasedKey listed;
  private volatile String failure = "";
  private volatile boolean denied;

  AutoRegistration(
      KeelsonClient client,
      KeelsonDiscoveryClient discovery,
      ApplicationRegistration registration,
      KeelsonProperties.Discovery settings,
      ApplicationContext context) {
    this.client = client;
    this.discovery = discovery;
    this.registration = registration;
    this.settings = settings;
    this.context = context;
    var instances = KeyRange.prefix(settings.prefixWithSlash() + registration.getServiceId() + "/");
    this.reading = KeyPermission.read(client, instances);
    this.writing = KeyPermission.write(client, instances);
  }

  /** Child contexts, such as those of the load balancer, publish their events here too. */
  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event instanceof AvailabilityChangeEvent<?> change
        && change.getState() instanceof ReadinessState state) {
      ready = state == ReadinessState.ACCEPTING_TRAFFIC;
      wakeUp.run();
    } else if (event instanceof ApplicationReadyEvent started
        && context.equals(started.getApplicationContext())) {
      start();
    } else if (event instanceof ContextClosedEvent end
        && context.equals(end.getApplicationContext())) {
      stop();
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  private void start() {
    if (registration.getPort() == 0) {
      LOG.info(
          "Not registering "
              + registration.getServiceId()
              + ": it has no web server and no keelson.discovery.port");
      return;
    }
    // Read once, so that an invalid value fails the startup, and a refresh cannot stop the thread.
    var instance = registration.instance();
    Duration ttl = settings.getTtl();
    var started =
        new Thread(() -> run(attempt -> update(attempt, instance, ttl)), "keelson-registration");
    started.setDaemon(true);
    thread = started;
    started.start();
  }

  /** Runs before the web server stops, which serves the callers that have not noticed yet. */
  private void stop() {
    closed = true;
    Thread running = thread;
    if (running == null) {
      return;
    }
    running.interrupt();
    try {
      running.join(STOP_MILLIS);
      if (wasListed) {
        TimeUnit.MILLISECONDS.sleep(settings.getDrainTime().toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(Coordination.Step<Boolean> update) {
    try {
      var unused = client.coordination().await("the registration", Deadline.never(), update);
    } catch (InterruptedException | ClientClosedException e) {
      LOG.debug("The registration has stopped");
    } finally {
      deregister();
    }
  }

  private Optional<Boolean> update(Attempt attempt, KeelsonServiceInstance instance, Duration ttl) {
    wakeUp = attempt::retryNow;
    try {
      if (ready && !closed) {
        keepListed(attempt, instance, ttl);
      } else {
        deregister();
      }
      failure = "";
    } catch (KeelsonException e) {
      String reason = DisplayText.line(String.valueOf(e.getMessage()));
      if (failure.isEmpty() && !closed) {
        LOG.warn("Failed to register " + registration.getServiceId() + ", retrying: " + reason);
      }
      denied = KeyPermission.isDenial(e);
      failure = reason;
      Duration pause = writing.remainingPause();
      attempt.retryAfter(pause.isZero() ? RETRY_PAUSE : pause);
    }
    return closed ? Optional.of(true) : Optional.empty();
  }

  private void keepListed(Attempt attempt, KeelsonServiceInstance instance, Duration ttl) {
    LeasedKey key = listed;
    if (key != null && isGone(key, attempt)) {
      LOG.warn(
          "The registration of "
              + registration.getServiceId()
              + " was deleted or has expired, registering again");
      key.close();
      listed = null;
      key = null;
    }
    if (key == null) {
      key = writing.require(() -> discovery.register(instance, ttl));
      listed = key;
      attempt.retryNow(); // starts the watch, if the key may be read
      LOG.info("Registered " + instance.service() + " at " + instance.getUri());
      if (!wasListed) {
        wasListed = true;
        client
            .coordination()
            .schedule(
                Duration.ZERO,
                () -> context.publishEvent(new InstanceRegisteredEvent<>(this, settings)));
      }
    }
  }

  private boolean isGone(LeasedKey key, Attempt attempt) {
    return reading.ifGranted(
        () -> {
          boolean absent = client.kv().get(key.key()).isEmpty();
          attempt.retryOnDelete(KeyRange.single(key.key()));
          return absent;
        },
        () -> {
          attempt.retryAfter(RETRY_PAUSE);
          return !key.isRegistered();
        });
  }

  private void deregister() {
    LeasedKey key = listed;
    if (key != null) {
      listed = null;
      LOG.info(
          "Deregistering " + registration.getServiceId() + ", which no longer accepts traffic");
      key.close();
    }
  }

  @Override
  public HealthProbe health() {
    LeasedKey key = listed;
    String reason = failure;
    if (key != null && key.isRegistered()) {
      return new HealthProbe("UP", Map.of("key", key.key().utf8()));
    }
    if (denied && !wasListed && !reason.isEmpty()) {
      // An application that only looks up services works without the permission to register.
      return new HealthProbe("UNKNOWN", Map.of("error", reason));
    }
    return ready && (key != null || !reason.isEmpty())
        ? new HealthProbe(
            "DOWN",
            Map.of(
                "error",
                reason.isEmpty() ? "the registration has expired or was replaced" : reason))
        : new HealthProbe("UNKNOWN", Map.of("ready", ready));
  }
}
