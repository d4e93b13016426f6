package dev.keelson.client;

import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.keelson.client.cache.Cache;
import dev.keelson.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client whose password and permissions change while it runs. */
@Timeout(300)
@Tag("full")
@Tag("safety")
class KeelsonAuthTest {
  private static final Duration LONG = ofSeconds(60);

  private final EmbeddedCluster cluster =
      EmbeddedCluster.builder().flag("bcrypt-cost", "4").start();
  private final CuttingProxy proxy = new CuttingProxy(cluster.endpoint(0));
  private final AtomicReference<Supplier<String>> password = new AtomicReference<>(() -> "pw");
  private final KeelsonClient root =
      KeelsonClient.builder().endpoints(cluster.endpoints()).credentials("root", "pw").build();
  private final KeelsonClient ann =
      KeelsonClient.builder()
          .endpoints(proxy.endpoint())
          .rotatingCredentials("ann", () -> requireNonNull(password.get()).get())
          .build();

  @BeforeEach
  void enableAuthentication() {
    for (String user : List.of("root", "ann")) {
      var add = AuthUserAddRequest.newBuilder().setName(user).setPassword("pw");
      root.raw().change(AuthGrpc.getUserAddMethod(), add.build()).join();
      root.raw()
          .change(
              AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(user).build())
          .join();
      grantRole(user);
    }
    var own = KeyRange.prefix("ann/");
    var read =
        Permission.newBuilder()
            .setKey(own.key().toByteString())
            .setRangeEnd(own.end().toByteString());
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName("ann").setPerm(read);
    root.raw().change(AuthGrpc.getRoleGrantPermissionMethod(), grant.build()).join();
    root.raw()
        .change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance())
        .join();
  }

  private void grantRole(String user) {
    var grant = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user);
    root.raw().change(AuthGrpc.getUserGrantRoleMethod(), grant.build()).join();
  }

  @AfterEach
  void close() {
    ann.close();
    root.close();
    proxy.close();
    cluster.close();
  }

  @Test
  void eachLoginUsesTheCurrentPassword() {
    assertThat(ann.kv().get("ann/a")).isEmpty();
    var change = AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword("new");
    root.raw().change(AuthGrpc.getUserChangePasswordMethod(), change.build()).join();
    assertThatThrownBy(() -> ann.kv().get("ann/a")).isInstanceOf(AccessDeniedException.class);

    password.set(
        () -> {
          throw new IllegalStateException("the vault is sealed");
        });
    assertThatThrownBy(() -> ann.kv().get("ann/a"))
        .isInstanceOf(UnavailableException.class)
        .hasRootCauseMessage("the vault is sealed");

    password.set(() -> "new");
    assertThat(ann.kv().get("ann/a")).isEmpty();
  }

  @Test
  void watchWaitsForTheSupplierToLearnTheNewPassword() {
    var seen = new CopyOnWriteArrayList<Long>();
    var watcher =
        ann.watches().listen(WatchSpec.prefix("ann/"), changes -> seen.add(changes.revision()));
    var logins = new AtomicInteger();
    password.set(() -> logins.incrementAndGet() < 6 ? "pw" : "new");
    var change = AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword("new");
    root.raw().change(AuthGrpc.getUserChangePasswordMethod(), change.build()).join();
    proxy.cut();

    long written = root.kv().put("ann/a", "1");

    await().atMost(ofSeconds(30)).until(() -> logins.get() >= 6 && seen.contains(written));
    watcher.close();
  }

  @Test
  void cacheRecoversWhenItsPermissionReturns() {
    try (var cache = Cache.of(ann, KeyRange.prefix("ann/"), Codec.UTF8).start()) {
      var revoke = AuthUserRevokeRoleRequest.newBuilder().setName("ann").setRole("ann");
      root.raw().change(AuthGrpc.getUserRevokeRoleMethod(), revoke.build()).join();
      proxy.cut();
      await().atMost(LONG).until(() -> !cache.isFollowing());
      root.kv().put("ann/a", "1");

      grantRole("ann");

      await().atMost(LONG).until(() -> cache.isFollowing() && cache.size() == 1);
    }
  }

  @Test
  void quietWatchResumesAfterACompaction() {
    var collected = Collected.all();
    ann.watches().publisher(WatchSpec.key("ann/quiet")).subscribe(collected);
    root.kv().put("ann/quiet", "1");
    await().atMost(LONG).until(() -> collected.told().size() == 1);
    root.kv().put("other", "1");
    root.kv().compact(root.kv().put("other", "2"));
    // An idle connection carries only one version check, progress responses, and a ping for each.
    long responses = proxy.answered();
    await().atMost(LONG).until(() -> proxy.answered() > responses + 6);

    proxy.cut();
    root.kv().put("ann/quiet", "2");

    await().atMost(LONG).until(() -> collected.told().size() == 2 || collected.failure() != null);
    assertThat(collected.failure()).isNull();
  }
}
