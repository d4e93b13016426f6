package dev.keelson.client.matrix;

import static dev.keelson.client.matrix.Scene.eventually;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.client.Background;
import dev.keelson.client.ClientBuilder;
import dev.keelson.client.CuttingProxy;
import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.NotFoundException;
import dev.keelson.client.Op;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs all {@link Subjects} in one client through each {@link Fault}. Afterwards, each object must
 * agree with the store, and nothing may be lost or held twice.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
public abstract class FaultMatrix {
  /** Callbacks wait for this. */
  private volatile CompletableFuture<Boolean> unblocked = CompletableFuture.completedFuture(true);

  abstract Store open(Fault fault, Path directory);

  abstract Set<Fault> unsupported();

  protected List<Map.Entry<Class<?>, Subject.Factory>> rows() {
    return Subjects.ALL;
  }

  protected Stream<Fault> faults() {
    return Stream.of(Fault.values()).filter(fault -> !unsupported().contains(fault));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void everyRecipeAgreesWithTheStore(Fault fault, @TempDir Path directory) throws Exception {
    try (var store = open(fault, directory);
        var proxy = new CuttingProxy(store.endpoints().toArray(String[]::new));
        var service = service(fault, store, proxy);
        var admin =
            builder(fault, "root").endpoints(store.endpoints().get(fault.members() - 1)).build()) {
      var scene = new Scene(fault, service, admin, store.endpoints().get(fault.members() - 1));
      var subjects = new ArrayList<Subject>();
      for (var row : rows()) {
        subjects.add(row.getValue().create(scene));
      }
      Path snapshot = directory.resolve("snapshot.db");
      if (fault.isRestore()) {
        save(store, snapshot);
      }
      for (Subject subject : subjects) {
        subject.start();
      }

      inject(scene, store, proxy, snapshot);

      // Later writes must not be sent to a failed leader, where their outcome would be unknown.
      eventually(() -> admin.kv().within(ofSeconds(3)).put("recovered", ""));
      eventually(() -> service.kv().within(ofSeconds(3)).put("recovered", ""));
      subjects.forEach(Subject::checkNoticed);
      unblocked.complete(true);
      for (Subject subject : subjects) {
        subject.check();
      }
    } finally {
      unblocked.complete(true);
    }
  }

  private static ClientBuilder builder(Fault fault, String user) {
    var builder = KeelsonClient.builder();
    return fault == Fault.LOST_PERMISSION ? builder.credentials(user, Refusals.PASSWORD) : builder;
  }

  private KeelsonClient service(Fault fault, Store store, CuttingProxy proxy) {
    boolean listsMembers = fault.members() > 1 && fault != Fault.ONE_NAME;
    return builder(fault, "service")
        .endpoints(listsMembers ? store.endpoints() : List.of(proxy.endpoint()))
        .executor(
            task -> {
              var unused = unblocked.thenRun(() -> Background.start(task));
            })
        .build();
  }

  private void inject(Scene scene, Store store, CuttingProxy proxy, Path snapshot)
      throws Exception {
    var admin = scene.admin;
    switch (scene.fault) {
      case PAUSED_MEMBER, ONE_NAME -> store.pause();
      case ISOLATED_MEMBER -> store.isolate();
      case OUTAGE -> {
        // It outlives the last renewal of every other lease.
        var last = scene.service.leases().keep(scene.ttl.plusSeconds(1));
        store.kill();
        eventually(() -> assertThat(last.isAlive()).isFalse());
        store.start();
      }
      case RESTORE, RESTORE_WITH_BUMP -> restore(scene, store, proxy, snapshot);
      case COMPACTION -> {
        proxy.refuse(true);
        admin.kv().delete("cached/2");
        admin.kv().put("other", "1");
        admin.kv().compact(admin.kv().put("other", "2"));
        proxy.refuse(false);
      }
      case DELETED_KEYS -> {
        var leased = scene.stored("").stream().filter(kv -> kv.lease() != 0);
        admin.kv().run(Txn.of(leased.map(kv -> Delete.key(kv.key())).toArray(Op<?>[]::new)));
      }
      case EMPTIED_STORE -> admin.kv().run(Delete.range(KeyRange.prefix("")));
      case UNDO -> {
        var deleted = admin.kv().run(Delete.prefix("").withPrevious()).previous();
        admin
            .kv()
            .run(
                Txn.of(
                    deleted.stream()
                        .filter(kv -> kv.lease() == 0)
                        .map(kv -> Put.of(kv.key(), kv.value()))
                        .toArray(Put[]::new)));
        for (KeyValue kv : deleted) {
          if (kv.lease() != 0 && !kv.key().utf8().contains("/" + Long.toHexString(kv.lease()))) {
            undelete(admin, kv);
          }
        }
      }
      case FULL_QUOTA, CLIENT_BLOCK, LOST_PERMISSION -> {
        Runnable end = Refusals.begin(scene.fault, admin);
        scene.runRefused();
        end.run();
      }
      case INTERRUPT -> scene.interruptWaiters();
      case BLOCKED_CALLBACKS -> {
        unblocked = new CompletableFuture<>();
        admin.leases().list().forEach(admin.leases()::revoke);
      }
    }
  }

  private static void restore(Scene scene, Store store, CuttingProxy proxy, Path snapshot)
      throws Exception {
    var kv = scene.admin.kv();
    String peerUrl = scene.admin.cluster().members().get(0).peerUrls().get(0);
    proxy.refuse(true);
    long lost = kv.put("other", "lost");
    store.kill();
    store.restore(snapshot, peerUrl, scene.fault == Fault.RESTORE ? 0 : 1_000_000_000);
    store.start();
    eventually(() -> assertThat(kv.put("other", "restored")).isGreaterThan(lost));
    proxy.refuse(false);
  }

  private static void undelete(KeelsonClient admin, KeyValue kv) {
    try {
      admin
          .kv()
          .run(
              Txn.when(kv.key())
                  .isAbsent()
                  .then(Put.of(kv.key(), kv.value()).withLease(kv.lease())));
    } catch (NotFoundException e) {
      assertThat(admin.leases().find(kv.lease())).isEmpty();
    }
  }

  private static void save(Store store, Path snapshot) throws IOException {
    var channel =
        Grpc.newChannelBuilder(store.endpoints().get(0), InsecureChannelCredentials.create())
            .build();
    try (var file = Files.newOutputStream(snapshot)) {
      var parts =
          MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(file);
      }
    } finally {
      channel.shutdownNow();
    }
  }
}
