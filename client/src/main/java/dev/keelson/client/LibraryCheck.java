package dev.keelson.client;

import dev.keelson.api.etcdserverpb.PutRequest;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import java.security.CodeSource;

/**
 * Finds libraries on the class path with which no call can work. It tries them instead of comparing
 * versions, because many mixed versions do work.
 */
final class LibraryCheck {
  private static final String REMEDY =
      " Depend on keelson-client-shaded instead of keelson-client, or import the BOM"
          + " dev.keelson:keelson-bom.";

  private LibraryCheck() {}

  /** Throws an {@link IllegalStateException} that names the conflict and its remedy. */
  static void run() {
    try {
      var unused = PutRequest.newBuilder().setLease(1).build().toBuilder().build().toByteString();
    } catch (LinkageError | UnsupportedOperationException e) {
      throw new IllegalStateException(
          ("the protobuf-java in %s is incompatible with the Keelson client, which needs"
                  + " 3.25 or later.%s")
              .formatted(location("com.google.protobuf.Message"), REMEDY),
          e);
    }
    try {
      Class.forName("io.grpc.netty.NettyClientTransport");
      requireProviders();
    } catch (ClassNotFoundException e) {
      // A gRPC release may rename the class.
    } catch (LinkageError e) {
      throw new IllegalStateException(conflict(), e);
    }
  }

  private static void requireProviders() {
    boolean hasResolver;
    try {
      hasResolver = NameResolverRegistry.getDefaultRegistry().getProviderForScheme("dns") != null;
    } catch (NoSuchMethodError e) {
      hasResolver = true; // an old gRPC cannot be asked
    }
    if (!hasResolver
        || LoadBalancerRegistry.getDefaultRegistry().getProvider("pick_first") == null) {
      throw new IllegalStateException(
          "gRPC finds no DNS resolver or no load balancer. In a fat jar, merge the files in"
              + " META-INF/services, or depend on keelson-client-shaded instead of"
              + " keelson-client.");
    }
  }

  /** Describes a linkage error inside gRPC. */
  static String conflict() {
    return ("the class path has incompatible gRPC or Netty libraries: grpc-netty is in %s,"
            + " grpc-core in %s, and grpc-api in %s.%s")
        .formatted(
            location("io.grpc.netty.NegotiationType"),
            location("io.grpc.internal.GrpcUtil"),
            location("io.grpc.Status"),
            REMEDY);
  }

  /** The file name of a jar usually has its version. */
  private static String location(String className) {
    try {
      Class<?> type = Class.forName(className, false, LibraryCheck.class.getClassLoader());
      CodeSource source = type.getProtectionDomain().getCodeSource();
      return String.valueOf(source == null ? null : source.getLocation())
          .replaceFirst(".*/(?=[^/]+\\.jar)", "");
    } catch (ClassNotFoundException | LinkageError e) {
      return "no usable jar";
    }
  }
}
