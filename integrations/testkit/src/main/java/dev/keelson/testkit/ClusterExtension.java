package dev.keelson.testkit;

import static java.util.Objects.requireNonNull;

import dev.keelson.client.KeelsonClient;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.faults.ClientLink;
import java.lang.reflect.ParameterizedType;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The JUnit extension that implements {@link KeelsonCluster}. A cluster is closed after the
 * annotated class or test. An injected client or link is closed after the class or test that
 * received it.
 */
public final class ClusterExtension
    implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(ClusterExtension.class);

  @Override
  public void beforeAll(ExtensionContext context) {
    if (AnnotationSupport.findAnnotation(context.getElement(), KeelsonCluster.class).isEmpty()
        && context.getParent().flatMap(ClusterExtension::find).isPresent()) {
      OpenCluster shared = opened(context);
      shared.enterNestedClass();
      var unused = resource(context, AutoCloseable.class, () -> shared::leaveNestedClass);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    opened(context).makeReadyForAnotherTest();
  }

  /** The cluster of the test, or of the nearest class around it. */
  private static Optional<OpenCluster> find(ExtensionContext context) {
    for (var owner = Optional.of(context); owner.isPresent(); owner = owner.get().getParent()) {
      var wanted = AnnotationSupport.findAnnotation(owner.get().getElement(), KeelsonCluster.class);
      if (wanted.isPresent()) {
        return Optional.of(
            resource(owner.get(), OpenCluster.class, () -> OpenCluster.start(wanted.get())));
      }
    }
    return Optional.empty();
  }

  private static OpenCluster opened(ExtensionContext context) {
    return find(context)
        .orElseThrow(
            () ->
                new ParameterResolutionException(
                    "no cluster is available for a class-level parameter: put @KeelsonCluster on"
                        + " the class"));
  }

  /** Returns the context's resource of this type, which is closed with the context. */
  private static <T extends AutoCloseable> T resource(
      ExtensionContext context, Class<T> type, Supplier<T> opener) {
    return resource(context, type, type, opener);
  }

  @SuppressWarnings("deprecation") // JUnit 5 lacks the replacement
  private static <T extends AutoCloseable> T resource(
      ExtensionContext context, Object name, Class<T> type, Supplier<T> opener) {
    var key = List.of(name, context.getUniqueId());
    Resource stored =
        context
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(key, unused -> new Resource(opener.get()), Resource.class);
    return type.cast(requireNonNull(stored).value);
  }

  /** JUnit before 5.13 closes only its own interface. */
  @SuppressWarnings({"deprecation", "try"})
  private record Resource(AutoCloseable value) implements AutoCloseable, Store.CloseableResource {
    @Override
    public void close() throws Exception {
      value.close();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == EmbeddedCluster.class
        || type == KeelsonClient.class
        || type == ClientLink.class
        || (parameter.isAnnotated(Endpoints.class) && isListOfStrings(parameter));
  }

  private static boolean isListOfStrings(ParameterContext parameter) {
    return parameter.getParameter().getParameterizedType() instanceof ParameterizedType list
        && list.getRawType() == List.class
        && list.getActualTypeArguments()[0] == String.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    OpenCluster opened = opened(context);
    EmbeddedCluster cluster = opened.handOut();
    Class<?> type = parameter.getParameter().getType();
    if (type == EmbeddedCluster.class) {
      return cluster;
    }
    if (type == ClientLink.class) {
      return resource(context, parameter.getParameter(), ClientLink.class, cluster::newClientLink);
    }
    return type == KeelsonClient.class ? client(opened, context) : cluster.endpoints();
  }

  /** Each test has its own client, so that whatever it leaves open ends with it. */
  private static KeelsonClient client(OpenCluster opened, ExtensionContext context) {
    return resource(
        context, KeelsonClient.class, () -> opened.clientOf(opened.cluster().endpoints()).build());
  }
}
