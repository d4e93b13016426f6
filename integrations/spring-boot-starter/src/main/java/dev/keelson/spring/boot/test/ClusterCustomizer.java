package dev.keelson.spring.boot.test;

import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.spring.boot.KeelsonConnectionDetails;
import java.util.List;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/** Registers the cluster and its connection details. Equal customizers share a context. */
record ClusterCustomizer(int members, List<String> flags) implements ContextCustomizer {
  private static final String CLUSTER = "keelsonTestCluster";

  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    var registry = (BeanDefinitionRegistry) context.getBeanFactory();
    registry.registerBeanDefinition(
        CLUSTER, new RootBeanDefinition(EmbeddedCluster.class, this::start));
    var details =
        new RootBeanDefinition(
            KeelsonConnectionDetails.class,
            () -> context.getBean(CLUSTER, EmbeddedCluster.class)::endpoints);
    // The cluster then stops after the client and the beans that use it.
    details.setDependsOn(CLUSTER);
    details.setPrimary(true);
    registry.registerBeanDefinition("keelsonTestConnectionDetails", details);
  }

  private EmbeddedCluster start() {
    var builder = EmbeddedCluster.builder().members(members);
    for (String flag : flags) {
      int equals = flag.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("invalid flag, expected name=value: " + flag);
      }
      builder.flag(flag.substring(0, equals), flag.substring(equals + 1));
    }
    return builder.start();
  }
}
