package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.Bytes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.recipe.Election;
import dev.keelson.client.recipe.FencedMutex;
import dev.keelson.client.recipe.Leadership;
import dev.keelson.client.recipe.ReadWriteLock;
import dev.keelson.client.recipe.Semaphore;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.testkit.soak.Turns.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Three members, and three programs with a client each that use everything a client offers. Each
 * round has a time of faults, a time without, in which all threads must make progress, and then a
 * check of the results.
 */
final class Soak implements AutoCloseable {
  private static final Duration TROUBLE = Duration.ofSeconds(6);
  private static final Duration CALM = Session.TTL.plusSeconds(1);
  private static final Duration TURN = Duration.ofSeconds(20);
  private static final int MORE_LEASES = 100;

  private final EmbeddedCluster cluster = EmbeddedCluster.start(3);
  private final ExecutorService callbacks = Executors.newVirtualThreadPerTaskExecutor();
  private final Health health = new Health();
  private final Trouble trouble;
  private final List<KeelsonClient> clients;
  private final List<Session> leases = new ArrayList<>();
  private final List<Load> loads = new ArrayList<>();
  private final Map<String, Long> held = new HashMap<>();
  private long from;
  private long changes;

  Soak(long seed) {
    trouble = new Trouble(cluster, seed);
    clients = Stream.generate(this::connect).limit(3).toList();
    from = clients.getFirst().kv().put("soak", "begins");
    loads.add(new Followers(clients, from));
    loads.add(new Informers(clients));
    loads.addAll(lines());
    loads.add(new Leaders("turns/election", clients));
    loads.add(new Queues(clients));
    loads.add(new Counters(clients));
    loads.add(new Registry(clients));
    loads.add(new Configurations(clients));
    for (int i = 0; i < MORE_LEASES; i++) {
      leases.add(new Session(clients.get(i % clients.size()), health));
    }
  }

  private KeelsonClient connect() {
    return KeelsonClient.builder()
        .endpoints(cluster.endpoints())
        .callTimeout(Duration.ofSeconds(8))
        .readAttemptTimeout(Duration.ofSeconds(1))
        .executor(callbacks)
        .build();
  }

  private List<Turns> lines() {
    Predicate<List<String>> first = List::isEmpty;
    Predicate<List<String>> behindNoWriter = line -> line.stream().noneMatch(Soak::isWriter);
    return List.of(
        turns(
            "mutex",
            new Role("owner", (c, s, n) -> new FencedMutex(c, s, n).tryLock(TURN), first, true)),
        turns(
            "election",
            new Role(
                "leader",
                (c, s, n) ->
                    new Election(c, n)
                        .tryCampaign(s, Bytes.of("c" + s.id()), TURN)
                        .map(Leadership::ownership),
                first,
                true)),
        turns(
            "semaphore",
            new Role(
                "holder",
                (c, s, n) -> new Semaphore(c, s, n, 2).tryAcquire(TURN),
                line -> line.size() < 2,
                false)),
        turns(
            "readwrite",
            new Role(
                "reader",
                (c, s, n) -> new ReadWriteLock(c, s, n).tryLockForReading(TURN),
                behindNoWriter,
                false),
            new Role(
                "writer",
                (c, s, n) -> new ReadWriteLock(c, s, n).tryLockForWriting(TURN),
                first,
                true)));
  }

  private static boolean isWriter(String key) {
    return key.endsWith("/write");
  }

  private Turns turns(String name, Role... roles) {
    return new Turns(name, List.of(roles), clients, health);
  }

  /** Fails on any error that is not documented. */
  void round() throws Exception {
    leases.forEach(Session::lease);
    var crew = new Crew(loads, health);
    try {
      health.during(() -> trouble.make(TROUBLE));
      LockSupport.parkNanos(CALM.toNanos());
      crew.awaitProgress();
    } finally {
      crew.stop();
    }
    long to = clients.getFirst().kv().put("soak", "a round is over");
    judgeUntil(to);
    judgeHoldings();
    clients.getFirst().kv().compact(to);
    changes += to - from;
    from = to;
  }

  private void judgeUntil(long to) throws Exception {
    var past = Past.read(clients.getFirst(), from, to);
    loads.forEach(load -> load.judge(past));
    assertThat(health.faults()).isEmpty();
  }

  /**
   * At rest a client holds as many objects as after the first round, however much it has done
   * since.
   */
  private void judgeHoldings() {
    Map<String, Long> now = Holdings.of("dev.keelson.client.", "java.util.concurrent.Completable");
    now.forEach(held::putIfAbsent);
    now.forEach(
        (type, count) -> assertThat(count).as(type).isLessThanOrEqualTo(held.get(type) + 200));
  }

  String summary() {
    return "%d revisions, %d faults, %d leases lost to them: %s"
        .formatted(changes, trouble.made().size(), health.lostLeases(), trouble.made());
  }

  @Override
  public void close() {
    try {
      loads.forEach(Load::close);
      leases.forEach(Session::close);
    } finally {
      clients.forEach(KeelsonClient::close);
      callbacks.close(); // returns when nothing runs there any more
      health.close();
      cluster.close();
    }
  }
}
