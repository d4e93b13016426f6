package dev.keelson.client.grpc;

import dev.keelson.client.KeelsonClient;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the gRPC target {@code keelson:///SERVICE} to the addresses under the prefix {@code
 * SERVICE/}, and follows their changes. Add the provider to gRPC's {@code NameResolverRegistry},
 * and register servers with {@link GrpcEndpoints}. This class is thread-safe.
 *
 * <p>While the cluster is unavailable, a channel keeps its last known addresses. With TLS, servers
 * must have a certificate for the last segment of the service name.
 */
public final class KeelsonNameResolverProvider extends NameResolverProvider {
  private static final String SCHEME = "keelson";

  private final KeelsonClient client;

  /** Creates a provider without contacting the cluster. */
  public KeelsonNameResolverProvider(KeelsonClient client) {
    this.client = client;
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    if (!SCHEME.equalsIgnoreCase(target.getScheme())) {
      return null;
    }
    String path = target.getPath();
    if (target.getAuthority() != null || path == null || path.isEmpty() || path.endsWith("/")) {
      throw new IllegalArgumentException(
          "invalid target '" + target + "': use keelson:///SERVICE, with three slashes");
    }
    return new ServiceResolver(client, path.substring(1), args);
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  /** The lowest priority, so that targets without a scheme still use DNS. */
  @Override
  protected int priority() {
    return 0;
  }
}
