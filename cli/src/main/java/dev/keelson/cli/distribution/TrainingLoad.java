package dev.keelson.cli.distribution;

import dev.keelson.client.Bytes;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.Put;
import dev.keelson.client.WatchSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;

/**
 * What a control plane asks of the members of a {@link TrainingRun}. It is a process of its own: a
 * member loads all classes of its cache when it starts, and needs none of a client.
 */
public final class TrainingLoad {
  /** Several, so that members also see batches. */
  private static final int CLIENTS_OF_A_MEMBER = 3;

  /** Of each client. The JVM compiles, and so records, a method after some 250 calls. */
  private static final int ROUNDS = 50;

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final String VALUE = "v".repeat(600);

  private TrainingLoad() {}

  /** The arguments are the endpoints of the members. */
  public static void main(String[] args) throws InterruptedException, ExecutionException {
    var clients = new ArrayList<Callable<Integer>>();
    for (int i = 0; i < CLIENTS_OF_A_MEMBER * args.length; i++) {
      String endpoint = args[i % args.length];
      String prefix = "/training/" + i + "/";
      clients.add(() -> run(endpoint, prefix));
    }
    int done = 0;
    try (var threads = Executors.newFixedThreadPool(clients.size())) {
      for (var rounds : threads.invokeAll(clients)) {
        done += rounds.get();
      }
    }
    System.exit(done > clients.size() * ROUNDS / 2 ? 0 : 1);
  }

  /** Returns how many rounds went through. */
  private static int run(String endpoint, String prefix) {
    int done = 0;
    try (var client = KeelsonClient.connect(endpoint);
        var _ = client.watches().listen(WatchSpec.prefix(prefix).withPrevious(), _ -> {})) {
      for (int attempt = 0; attempt < 2 * ROUNDS && done < ROUNDS; attempt++) {
        try {
          round(client, prefix, prefix + attempt);
          done++;
        } catch (KeelsonException e) {
          // An election may come at any time on a busy machine.
          System.err.println(endpoint + ": " + e.getMessage());
        }
      }
    }
    return done;
  }

  private static void round(KeelsonClient client, String prefix, String key) {
    var kv = client.kv();
    long revision = kv.put(key, VALUE);
    var _ = kv.get(key).map(seen -> kv.replace(seen, Bytes.of(key)));
    var _ = kv.run(Get.prefix(prefix).serializable());
    var _ = kv.run(Get.prefix(prefix).atRevision(revision).limit(10));
    long lease = client.leases().grant(TTL).id();
    try (var _ = client.leases().keepExisting(lease)) {
      var _ = kv.run(Put.of(key + "/event", VALUE).withLease(lease));
      boolean _ = kv.delete(key + "/event");
    }
  }
}
