package dev.keelson.client;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.client.Transport.KeepAlive;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.LoadBalancerRegistry;
import io.grpc.Metadata;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import java.security.CodeSource;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds libraries on the class path with which no call can work. It tries them instead of comparing
 * versions, because many mixed versions do work.
 */
final class LibraryCheck {
  private static final String REMEDY =
      " Depend on keelson-client-shaded instead of keelson-client, or import the BOM"
          + " dev.keelson:keelson-bom.";

  private static final String NETTY = "io.grpc.netty.NegotiationType";
  private static final String CORE = "io.grpc.internal.GrpcUtil";
  private static final String API = "io.grpc.Status";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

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
      if (hasMixedVersions()) {
        tryToConnect();
      }
    } catch (ClassNotFoundException e) {
      // A gRPC release may rename a class.
    } catch (LinkageError e) {
      throw new IllegalStateException(conflict(), e);
    }
  }

  private static boolean hasMixedVersions() throws ClassNotFoundException {
    var versions = new HashSet<String>();
    for (String name : List.of(NETTY, CORE, API)) {
      versions.add(String.valueOf(load(name).getPackage().getImplementationVersion()));
    }
    return versions.size() > 1;
  }

  /** Much of gRPC is linked only when it connects. No process can listen on port 0. */
  private static void tryToConnect() {
    try (var transport = new NettyTransport(null)) {
      var channel = transport.connect("127.0.0.1:0", new KeepAlive(TIMEOUT, TIMEOUT));
      try {
        var closed = new CompletableFuture<Status>();
        channel
            .newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT)
            .start(
                new ClientCall.Listener<>() {
                  @Override
                  public void onClose(Status status, Metadata trailers) {
                    closed.complete(status);
                  }
                },
                new Metadata());
        var status = closed.completeOnTimeout(Status.OK, TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (status.join().getCause() instanceof LinkageError error) {
          throw error;
        }
      } finally {
        channel.shutdownNow();
      }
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
        .formatted(location(NETTY), location(CORE), location(API), REMEDY);
  }

  private static Class<?> load(String className) throws ClassNotFoundException {
    return Class.forName(className, false, LibraryCheck.class.getClassLoader());
  }

  /** The file name of a jar usually has its version. */
  private static String location(String className) {
    try {
      CodeSource source = load(className).getProtectionDomain().getCodeSource();
      return String.valueOf(source == null ? null : source.getLocation())
          .replaceFirst(".*/(?=[^/]+\\.jar)", "");
    } catch (ClassNotFoundException | LinkageError e) {
      return "no usable jar";
    }
  }
}
