package dev.keelson.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** gRPC's DNS resolver, with another address of the name in the first place. */
final class RotatedAddresses extends NameResolver.Factory {
  private final int first;

  RotatedAddresses(int first) {
    this.first = first;
  }

  @Override
  public String getDefaultScheme() {
    return "dns";
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    NameResolver dns =
        NameResolverRegistry.getDefaultRegistry().asFactory().newNameResolver(target, args);
    return dns == null ? null : new Resolver(dns);
  }

  @SuppressWarnings("deprecation") // The replacements are missing in gRPC 1.63.
  NameResolver.ResolutionResult rotated(NameResolver.ResolutionResult result) {
    List<EquivalentAddressGroup> addresses;
    try {
      addresses = new ArrayList<>(result.getAddresses());
    } catch (IllegalStateException e) {
      return result; // the name did not resolve
    }
    Collections.rotate(addresses, -first);
    return result.toBuilder().setAddresses(addresses).build();
  }

  private final class Resolver extends NameResolver {
    private final NameResolver dns;

    Resolver(NameResolver dns) {
      this.dns = dns;
    }

    @Override
    public String getServiceAuthority() {
      return dns.getServiceAuthority();
    }

    @Override
    public void start(Listener2 listener) {
      dns.start(
          new Listener2() {
            @Override
            public void onResult(ResolutionResult result) {
              listener.onResult(rotated(result));
            }

            @Override
            public Status onResult2(ResolutionResult result) {
              return listener.onResult2(rotated(result));
            }

            @Override
            public void onError(Status error) {
              listener.onError(error);
            }
          });
    }

    @Override
    public void refresh() {
      dns.refresh();
    }

    @Override
    public void shutdown() {
      dns.shutdown();
    }
  }
}
