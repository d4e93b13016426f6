package dev.keelson.spring.cloud;

import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.KeelsonException;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The reactive form of a {@link KeelsonDiscoveryClient}, whose cache it shares. It never blocks a
 * subscriber's thread. This class is thread-safe.
 */
public final class KeelsonReactiveDiscoveryClient implements ReactiveDiscoveryClient {
  private final KeelsonDiscoveryClient discovery;
  private final Iterable<ReactiveDiscoveryClient> registries;

  /** Creates the client without contacting the store. */
  public KeelsonReactiveDiscoveryClient(KeelsonDiscoveryClient discovery) {
    this(discovery, List.of());
  }

  /**
   * Creates the client for an application with several registries. If the user may not read this
   * one, the lookup of a service that another one knows is empty instead of failing.
   */
  public KeelsonReactiveDiscoveryClient(
      KeelsonDiscoveryClient discovery, Iterable<ReactiveDiscoveryClient> registries) {
    this.discovery = discovery;
    this.registries = registries;
  }

  @Override
  public String description() {
    return discovery.description();
  }

  @Override
  public int getOrder() {
    return discovery.getOrder();
  }

  @Override
  public Flux<ServiceInstance> getInstances(String serviceId) {
    return lookUp(() -> discovery.getInstances(serviceId))
        .onErrorResume(
            AccessDeniedException.class,
            denied ->
                findElsewhere(serviceId).switchIfEmpty(Mono.error(denied)).then(Mono.empty()));
  }

  private Mono<ServiceInstance> findElsewhere(String serviceId) {
    return Flux.fromIterable(registries)
        .filter(
            other ->
                !(other instanceof KeelsonReactiveDiscoveryClient
                    || other instanceof ReactiveCompositeDiscoveryClient))
        .concatMap(other -> other.getInstances(serviceId))
        .next();
  }

  /** Is empty until the store has responded once, so that a gateway can start during an outage. */
  @Override
  public Flux<String> getServices() {
    return lookUp(discovery::getServices).onErrorComplete(KeelsonException.class);
  }

  @Override
  public Mono<Void> reactiveProbe() {
    return lookUp(discovery::getServices).then();
  }

  private <T> Flux<T> lookUp(Supplier<List<T>> lookup) {
    Flux<T> found = Flux.defer(() -> Flux.fromIterable(lookup.get()));
    return Flux.defer(
        () -> discovery.isLoaded() ? found : found.subscribeOn(Schedulers.boundedElastic()));
  }
}
