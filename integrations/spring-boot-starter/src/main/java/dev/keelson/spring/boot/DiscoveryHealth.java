package dev.keelson.spring.boot;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicator;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicatorProperties;
import org.springframework.context.ApplicationContext;

/**
 * Keeps Spring Cloud's health indicator {@code UP} for a service that may register, but may not
 * list other services. The application's own lookups still fail, and name the permission.
 */
record DiscoveryHealth(ApplicationContext context) implements BeanPostProcessor {
  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean.getClass() != DiscoveryClientHealthIndicator.class) {
      return bean;
    }
    String prefix = context.getBean(KeelsonProperties.class).getDiscovery().prefixWithSlash();
    var reading = KeyPermission.read(context.getBean(KeelsonClient.class), KeyRange.prefix(prefix));
    var clients =
        new ObjectProvider<DiscoveryClient>() {
          @Override
          public DiscoveryClient getObject() {
            return new Probed(context.getBean(DiscoveryClient.class), reading);
          }
        };
    var indicator =
        new DiscoveryClientHealthIndicator(
            clients, context.getBean(DiscoveryClientHealthIndicatorProperties.class));
    indicator.setOrder(((DiscoveryClientHealthIndicator) bean).getOrder());
    return indicator;
  }

  private record Probed(DiscoveryClient client, KeyPermission reading) implements DiscoveryClient {
    @Override
    public String description() {
      return client.description();
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
      return client.getInstances(serviceId);
    }

    @Override
    public List<String> getServices() {
      return reading.ifGranted(client::getServices, List::of);
    }

    @Override
    public void probe() {
      reading.ifGranted(
          () -> {
            client.probe();
            return true;
          },
          () -> false);
    }
  }
}
