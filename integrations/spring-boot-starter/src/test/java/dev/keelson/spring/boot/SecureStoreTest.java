package dev.keelson.spring.boot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.RawCalls;
import dev.keelson.client.Tls;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.spring.boot.Applications.Minimal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A cluster with mutual TLS, and a user who may read only the configuration. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class SecureStoreTest {
  private EmbeddedCluster cluster;

  @BeforeAll
  void open() {
    cluster = EmbeddedCluster.builder().tls().flag("bcrypt-cost", "4").start();
    var files = cluster.clientCertificate().orElseThrow();
    try (var admin =
        KeelsonClient.builder()
            .endpoints(cluster.endpoints())
            .callTimeout(Duration.ofMinutes(1))
            .tls(Tls.trusting(files.authority()).showing(files.certificate(), files.key()))
            .build()) {
      admin.kv().put("config/greeting", "hello");
      RawCalls raw = admin.raw();
      addUser(raw, "root");
      addUser(raw, "shop");
      var grant =
          AuthRoleGrantPermissionRequest.newBuilder()
              .setName("shop")
              .setPerm(
                  Permission.newBuilder()
                      .setKey(ByteString.copyFromUtf8("config/"))
                      .setRangeEnd(ByteString.copyFromUtf8("config0")));
      raw.change(AuthGrpc.getRoleGrantPermissionMethod(), grant.build()).join();
      raw.change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance()).join();
    }
  }

  private static void addUser(RawCalls raw, String name) {
    var user = AuthUserAddRequest.newBuilder().setName(name).setPassword("s3cret");
    var role = AuthRoleAddRequest.newBuilder().setName(name);
    var grant = AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name);
    raw.change(AuthGrpc.getUserAddMethod(), user.build()).join();
    raw.change(AuthGrpc.getRoleAddMethod(), role.build()).join();
    raw.change(AuthGrpc.getUserGrantRoleMethod(), grant.build()).join();
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  @Test
  void importAndClientUseTheBundleAndThePassword(CapturedOutput output) {
    try (var context =
        Applications.start(
            Minimal.class, properties("s3cret", "spring.config.import=keelson:config/"))) {
      assertThat(context.getEnvironment().getProperty("greeting")).isEqualTo("hello");
      assertThat(context.getBean(KeelsonClient.class).kv().get("config/greeting")).isPresent();
    }
    assertThat(output).doesNotContain("s3cret");
  }

  @Test
  void importAvoidsAFirstEndpointThatNeverResponds() throws IOException {
    try (var paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String[] properties =
          properties("s3cret", "spring.config.import=keelson:config/", "keelson.config.timeout=5s");
      String first = "keelson.endpoints=https://127.0.0.1:" + paused.getLocalPort() + ",";
      Arrays.setAll(properties, i -> properties[i].replace("keelson.endpoints=", first));

      // On a busy machine, any start may time out. With one attempt at a time, all of them do.
      Applications.await()
          .pollInSameThread()
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                try (var context = Applications.start(Minimal.class, properties)) {
                  assertThat(context.getEnvironment().getProperty("greeting")).isEqualTo("hello");
                }
              });
    }
  }

  @Test
  void wrongPasswordFailsEvenAnOptionalImportAndIsNotPrinted(CapturedOutput output) {
    String[] properties = properties("s3cret-typo", "spring.config.import=optional:keelson:config");

    assertThatThrownBy(() -> Applications.start(Minimal.class, properties))
        .hasMessageContaining("authentication failed");
    assertThat(output)
        .contains("APPLICATION FAILED TO START", "Check keelson.username")
        .doesNotContain("s3cret");
  }

  @Test
  void healthNeedsTheRightPasswordButNoPermission() {
    assertHealth("s3cret", Status.UP);
    assertHealth("s3cret-typo", Status.DOWN);
  }

  @Test
  void newConnectionsUseAReloadedBundle() {
    Applications.runner(cluster.endpoint(0))
        .withPropertyValues(properties("s3cret"))
        .run(
            context -> {
              var bundles = context.getBean(DefaultSslBundleRegistry.class);
              SslBundle valid = bundles.getBundle("store");
              var kv = context.getBean(KeelsonClient.class).kv();
              assertThat(kv.get("config/greeting")).isPresent();

              bundles.updateBundle("store", SslBundle.systemDefault());
              cluster.stop(0);
              cluster.restore();
              assertThatThrownBy(() -> kv.within(Duration.ofSeconds(2)).get("config/greeting"))
                  .isInstanceOf(KeelsonException.class);

              bundles.updateBundle("store", valid);
              assertThat(kv.get("config/greeting")).isPresent();
            });
  }

  private void assertHealth(String password, Status expected) {
    Applications.runner(cluster.endpoint(0))
        .withPropertyValues(properties(password))
        .run(
            context -> {
              var health = requireNonNull(context.getBean(HealthIndicator.class).health());
              assertThat(health.getStatus()).isEqualTo(expected);
              assertThat(health.toString()).doesNotContain("s3cret");
            });
  }

  private String[] properties(String password, String... more) {
    var files = cluster.clientCertificate().orElseThrow();
    return Stream.concat(
            Stream.of(more),
            Stream.of(
                "keelson.endpoints=" + cluster.endpoint(0),
                "keelson.username=shop",
                "keelson.password=" + password,
                "keelson.ssl.bundle=store",
                "spring.ssl.bundle.pem.store.truststore.certificate=" + files.authority(),
                "spring.ssl.bundle.pem.store.keystore.certificate=" + files.certificate(),
                "spring.ssl.bundle.pem.store.keystore.private-key=" + files.key()))
        .toArray(String[]::new);
  }
}
