package dev.keelson.client.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Put;
import dev.keelson.client.StoreUnderTest;
import dev.keelson.client.Txn;
import dev.keelson.client.grpc.GrpcEndpoints;
import dev.keelson.client.grpc.KeelsonNameResolverProvider;
import dev.keelson.client.grpc.NamedServer;
import dev.keelson.client.shedlock.JobLock;
import dev.keelson.client.shedlock.KeelsonLockProvider;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.NameResolverRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compiles and runs the code of the guide to ShedLock, Spring Integration and gRPC. */
class AdaptersGuideTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));

  @Test
  void pageShowsTheTestedCode() throws IOException {
    String spring = "integrations/spring-boot-starter/src/test/java/dev/keelson/spring/boot/";
    new Guide(
            ROOT.resolve("docs/start/frameworks.md"),
            List.of(
                Path.of("src/test/java/dev/keelson/client/guide/AdaptersGuideTest.java"),
                ROOT.resolve(spring + "LocksContract.java")))
        .check();
  }

  @Test
  @Tag("full")
  void examplesRun() throws IOException {
    try (var store = StoreUnderTest.keelson(1);
        var client = KeelsonClient.builder().endpoints(store.endpoints()).build();
        var server = new NamedServer("billing")) {
      runJob(client);
      assertThat(client.kv().get("report")).isPresent();
      assertThat(discover(client, server.address())).isEqualTo("billing");
    }
  }

  private static void runJob(KeelsonClient client) {
    // guide: shedlock
    var executor = new DefaultLockingTaskExecutor(new KeelsonLockProvider(client));
    Runnable job = () -> JobLock.current().run(Txn.of(Put.of("report", "done")));
    executor.executeWithLock(
        job, new LockConfiguration(Instant.now(), "report", Duration.ofMinutes(10), Duration.ZERO));
    // end
  }

  private static String discover(KeelsonClient client, String address) {
    // guide: register
    var registration =
        GrpcEndpoints.register(client, "services/billing", address, Duration.ofSeconds(10));
    // end
    var credentials = InsecureChannelCredentials.create();
    // guide: resolve
    var resolver = new KeelsonNameResolverProvider(client);
    NameResolverRegistry.getDefaultRegistry().register(resolver);
    var channel =
        Grpc.newChannelBuilder("keelson:///services/billing", credentials)
            .defaultLoadBalancingPolicy("round_robin")
            .build();
    // end
    try (registration) {
      return NamedServer.call(channel);
    } finally {
      channel.shutdownNow();
      NameResolverRegistry.getDefaultRegistry().deregister(resolver);
    }
  }
}
