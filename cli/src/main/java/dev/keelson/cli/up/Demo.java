package dev.keelson.cli.up;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.client.Changes;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.Op;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.WatchListener;
import dev.keelson.client.WatchSpec;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * {@code keelson up --demo}: loads sample data into an empty store, and runs a light workload on
 * two threads of its own ("demo") until it is closed. One client misbehaves, for the user to find.
 */
final class Demo implements AutoCloseable {
  /** Marks a store as the demo's. It is put again when all sample data is loaded. */
  static final String MARKER = "/demo";

  private static final String NEXT_ORDER = "/tenants/next-order";
  private static final long STEP_MILLIS = 400;
  private static final int STEPS_PER_RELEASE = 50;
  private static final int REPORTED_FAILURE = 10;
  private static final int VERSIONS = 5;
  private static final int PUTS_PER_TXN = 50;
  private static final Duration TTL = Duration.ofSeconds(30);

  private static final int FIRST_REPORTS = 200;

  private final KeelsonClient client;
  private final KeelsonClient orders;
  private final KeelsonClient storefront;
  private final KeelsonClient reportJob;
  private final Consumer<String> console;
  private final ScheduledExecutorService thread =
      Executors.newScheduledThreadPool(2, Thread.ofPlatform().name("demo").daemon().factory());
  private final List<KeptLease> instances = new ArrayList<>();
  private boolean needsQuota;
  private long nextOrder;
  private long nextReport;
  private long failures;

  /** Takes ownership of the clients, which it asks for by name. */
  Demo(Function<String, KeelsonClient> clients, Consumer<String> console) {
    this.client = clients.apply("deployer");
    this.orders = clients.apply("orders");
    this.storefront = clients.apply("storefront");
    this.reportJob = clients.apply("report-job");
    this.console = console;
  }

  /** Loads the data and starts the workload, or reports why it does neither. Does not block. */
  void start() {
    thread.execute(this::begin);
  }

  private void begin() {
    try {
      if (load()) {
        watch(storefront, "/config/");
        watch(client, "/registry/deployments/");
        var _ = thread.scheduleWithFixedDelay(this::step, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
        var _ =
            thread.scheduleWithFixedDelay(this::report, 0, STEP_MILLIS / 2, TimeUnit.MILLISECONDS);
      }
    } catch (KeelsonException | RejectedExecutionException e) {
      if (!thread.isShutdown()) {
        console.accept("The demo failed to start: " + e.getMessage());
      }
    }
  }

  /** Watches again after a failure, because the user may block the client for a while. */
  private void watch(KeelsonClient watcher, String prefix) {
    var listener =
        new WatchListener() {
          @Override
          public void changed(Changes changes) {}

          @Override
          public void failed(RuntimeException failure) {
            if (!thread.isShutdown()) {
              var _ =
                  thread.schedule(() -> watch(watcher, prefix), STEP_MILLIS, TimeUnit.MILLISECONDS);
            }
          }
        };
    var _ = watcher.watches().listen(WatchSpec.prefix(prefix), listener);
  }

  private boolean load() {
    var kv = client.kv();
    var mark = Put.of(MARKER, "Sample data of `keelson up --demo`. Delete this key to disable it.");
    var _ = kv.run(Txn.when(KeyRange.all()).isAbsent().then(mark));
    var marker = kv.get(MARKER).filter(found -> found.value().utf8().startsWith("Sample data of"));
    if (marker.isEmpty()) {
      console.accept(
          "The store already has keys, so --demo writes nothing. Use a new --data-dir for the"
              + " demo.");
      return false;
    }
    boolean fresh = marker.get().version() == 1;
    console.accept(
        (fresh ? "Demo: loading sample data, and" : "Demo: keeping the data of the last run, and")
            + " writing a few keys a second below "
            + String.join(" ", DemoData.PREFIXES));
    if (fresh) {
      var puts = DemoData.initial();
      for (int from = 0; from < puts.size(); from += PUTS_PER_TXN) {
        var batch = puts.subList(from, Math.min(puts.size(), from + PUTS_PER_TXN));
        var _ = kv.run(Txn.of(batch.toArray(Op<?>[]::new)));
      }
      for (int version = 2; version <= VERSIONS; version++) {
        for (String service : DemoData.SERVICES) {
          release(service, version);
        }
      }
      addUsers();
      misbehave();
      var _ = kv.run(mark);
    }
    needsQuota = fresh;
    nextReport = reportJob.kv().run(Get.prefix("/reports/").countOnly()).count();
    nextOrder =
        DemoData.ORDERS + orders.kv().get(NEXT_ORDER).map(counter -> counter.version()).orElse(0L);
    return true;
  }

  /** They have no effect until the user enables authentication. */
  private void addUsers() {
    DemoData.CLIENTS.forEach(
        (name, prefixes) -> {
          add(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(name).build());
          for (String prefix : prefixes) {
            var span = KeySpan.prefixOrAll(ByteString.copyFromUtf8(prefix));
            var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(name);
            grant
                .getPermBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(span.key())
                .setRangeEnd(span.end());
            add(AuthGrpc.getRoleGrantPermissionMethod(), grant.build());
          }
          var user = AuthUserAddRequest.newBuilder().setName(name);
          user.getOptionsBuilder().setNoPassword(true);
          add(AuthGrpc.getUserAddMethod(), user.build());
          add(
              AuthGrpc.getUserGrantRoleMethod(),
              AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
        });
  }

  private <Q> void add(MethodDescriptor<Q, ?> method, Q request) {
    // An earlier run may have added it, and the demo works without it.
    var _ = client.raw().change(method, request).exceptionally(_ -> null).join();
  }

  private void misbehave() {
    for (int from = 0; from < FIRST_REPORTS; from += PUTS_PER_TXN) {
      var puts = IntStream.range(from, from + PUTS_PER_TXN).mapToObj(DemoData::report);
      var _ = reportJob.kv().run(Txn.of(puts.toArray(Op<?>[]::new)));
    }
    var _ = reportJob.kv().run(Delete.prefix(DemoData.FLAGS));
  }

  private void report() {
    try {
      var _ = reportJob.kv().run(DemoData.report(nextReport++));
    } catch (KeelsonException e) {
      // The user is expected to limit or block this client.
    }
  }

  private void release(String service, int version) {
    var _ = client.kv().run(DemoData.deployment(service, version));
    var _ = client.kv().run(DemoData.settings(service, version));
  }

  private void step() {
    try {
      if (instances.isEmpty() || !instances.stream().allMatch(KeptLease::isAlive)) {
        register();
      }
      placeOrder();
      String service =
          DemoData.SERVICES.get((int) (nextOrder / STEPS_PER_RELEASE % DemoData.SERVICES.size()));
      if (nextOrder % STEPS_PER_RELEASE == 0) {
        release(service, (int) (nextOrder / STEPS_PER_RELEASE));
      }
      var _ = storefront.kv().run(Get.prefix("/services/" + service + "/"));
      var _ = storefront.kv().run(Get.prefix("/config/shop/"));
      var _ = orders.kv().get(DemoData.orderKey(nextOrder - 1));
      setQuota();
      failures = 0;
    } catch (RuntimeException e) {
      // The next step retries, so a failover needs no message.
      if (++failures == REPORTED_FAILURE && !thread.isShutdown()) {
        console.accept("The demo's workload is failing, and keeps retrying: " + e.getMessage());
      }
    }
  }

  private void placeOrder() {
    var _ =
        orders
            .kv()
            .run(
                Txn.of(
                    DemoData.order(nextOrder),
                    Delete.key(DemoData.orderKey(nextOrder - DemoData.ORDERS)),
                    Put.of(NEXT_ORDER, Long.toString(nextOrder + 1))));
    nextOrder++;
  }

  /** Each service has an instance with a lease. They queue for a lock and stand in an election. */
  private void register() {
    while (!instances.isEmpty()) {
      instances.removeLast().close();
    }
    for (String service : DemoData.SERVICES) {
      var lease = storefront.leases().keep(TTL);
      instances.add(lease);
      String place = "/" + Long.toString(lease.id(), 16);
      String address = "{\"address\":\"10.0.1." + (10 + instances.size()) + ":8443\"}";
      var _ =
          storefront
              .kv()
              .run(
                  Txn.of(
                      Put.of("/services/" + service + "/instance-1", address).withLease(lease.id()),
                      Put.of("/locks/nightly-export" + place, "").withLease(lease.id()),
                      Put.of("/elections/scheduler" + place, service + "-1")
                          .withLease(lease.id())));
    }
  }

  /** In the workload, because a new cluster accepts quotas only after its members have agreed. */
  private void setQuota() {
    if (needsQuota) {
      var rule =
          QuotaRule.newBuilder().setPattern("/tenants/*/").setMaxKeys(500).setMaxBytes(1 << 20);
      var _ =
          client
              .raw()
              .change(QuotaGrpc.getSetMethod(), QuotaSetRequest.newBuilder().setRule(rule).build())
              .join();
      needsQuota = false;
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    List.of(client, orders, storefront, reportJob).forEach(KeelsonClient::close);
  }
}
