import dev.keelson.client.Change;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Put;
import dev.keelson.client.WatchSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;

/** Claims a job, and watches until the worker's lease expires. */
final class FirstClient {
  public static void main(String[] endpoints) throws InterruptedException {
    try (var client = KeelsonClient.connect(endpoints)) {
      var kv = client.kv();
      kv.put("/job/state", "waiting");
      var job = kv.get("/job/state").orElseThrow();
      System.out.println("the job is " + job.text());

      for (String worker : List.of("worker-1", "worker-2")) {
        boolean claimed = kv.compareAndSet("/job/state", "waiting", worker);
        System.out.println(worker + " claimed it: " + claimed);
      }

      var lease = client.leases().grant(Duration.ofSeconds(5));
      kv.run(Put.of("/job/alive", "worker-1").withLease(lease.id()));

      var events = new LinkedBlockingQueue<Change>();
      var spec = WatchSpec.prefix("/job/").fromRevision(job.modRevision() + 1);
      try (var watch = client.watches().listen(spec, batch -> events.addAll(batch.changes()))) {
        Change event;
        do {
          event = events.take();
          System.out.println(event.type() + " " + event.key().utf8());
        } while (event.isPut());
      }
    }
  }
}
