package dev.keelson.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** What all workloads of a run share: keys, values, and the revisions that the fill has written. */
final class Workloads {
  /** Bytes before the values of watched keys: the time of sending, by {@link System#nanoTime}. */
  static final int STAMP_BYTES = Long.BYTES;

  /** Of leases that must last as long as the run. */
  private static final long TTL_SECONDS = 600;

  /** Longer than granting and attaching takes: no lease may expire before all have their keys. */
  private static final long FILLING_SECONDS = 15;

  private final LoadPlan plan;
  private final KeySpace keys;
  private final ValuePool values;
  private final SplittableRandom seeds;

  /** Written by the fill, then changed with a guard. */
  private final GuardedKeys guarded;

  private final KubernetesObjects objects;

  /** The revision of each API server's list of each type: it watches from there on. */
  private final long[] listed;

  /**
   * The first id of the leases that expire. Drawn at random, so that other leases are almost
   * certainly not near.
   */
  private final long firstLease;

  /** Written by the fill: the leases that lease-keepalive renews. */
  private final long[] leases;

  Workloads(LoadPlan plan) {
    this.plan = plan;
    this.seeds = new SplittableRandom(plan.seed());
    this.keys = new KeySpace(plan.keys(), plan.keyBytes());
    this.values = new ValuePool(plan.valueBytes(), seeds.split());
    this.firstLease = Math.max(1, System.nanoTime()) << 20 >>> 1;
    this.guarded = new GuardedKeys(plan.guardsKeys() ? plan.keys() : 0);
    this.objects = new KubernetesObjects(Math.max(1, plan.nodes()), seeds.split());
    this.listed = new long[plan.nodes() > 0 ? plan.watchers() : 0];
    this.leases = new long[plan.workload() == WorkloadKind.LEASE_KEEPALIVE ? plan.keys() : 0];
  }

  /** The load of one event loop of several. */
  Workload load(int lane, int lanes) {
    var random = seeds.split();
    return switch (plan.workload()) {
      case PUT -> new Mixed(0, random);
      case GET -> new Mixed(1, random);
      case RANGE -> new WholeRange(Call.COUNTED_RANGE);
      case RANGE_STREAM -> new WholeRange(Call.RANGE_STREAM);
      case MIXED -> new Mixed(plan.readRatio(), random);
      case TXN -> new GuardedPut(random);
      case LEASE_GRANT -> new EndlessGrants();
      case LEASE_KEEPALIVE -> new KeepAlive(random);
      case WATCH -> new StampedPut(random);
      case KUBERNETES -> new KubernetesLoad(objects, guarded, plan.nodes(), lane, lanes, random);
    };
  }

  /** The writes before the load, one after the other. */
  List<Filling> fillings() {
    if (plan.expiringLeases() > 0) {
      return List.of(this::expiringLeases, this::leasedKeys);
    }
    return List.of(plan.workload() == WorkloadKind.LEASE_KEEPALIVE ? Grants::new : this::fill);
  }

  private Workload fill(int lane, int lanes) {
    var random = seeds.split();
    IntFunction<PutRequest.Builder> puts =
        plan.nodes() > 0
            ? number ->
                PutRequest.newBuilder()
                    .setKey(objects.key(number))
                    .setValue(objects.value(number, random))
            : number ->
                PutRequest.newBuilder().setKey(keys.key(number)).setValue(values.any(random));
    return new Fill(plan, lane, lanes, puts, guarded);
  }

  /** The part of event loop {@code lane} of {@code lanes}: every {@code lanes}-th key or lease. */
  @FunctionalInterface
  interface Filling {
    Workload part(int lane, int lanes);
  }

  /**
   * Grants leases that expire. Later ones get less time, so that all expire within a second or two.
   */
  private Workload expiringLeases(int lane, int lanes) {
    long start = System.nanoTime();
    return new Once(
        plan.expiringLeases(),
        lane,
        lanes,
        number -> {
          long elapsed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
          long ttl = Math.max(2, plan.warmupSeconds() + FILLING_SECONDS - elapsed);
          var grant = LeaseGrantRequest.newBuilder().setID(firstLease + number).setTTL(ttl);
          return new Workload.Request(Call.LEASE_GRANT, grant.build());
        });
  }

  private Workload leasedKeys(int lane, int lanes) {
    return new Once(
        plan.expiringLeases(),
        lane,
        lanes,
        number -> {
          var key = ByteString.copyFromUtf8("bench-leased/%010d".formatted(number));
          var put = PutRequest.newBuilder().setKey(key).setLease(firstLease + number);
          return new Workload.Request(Call.PUT, put.build());
        });
  }

  /** What API servers list at their start; nothing in other loads. */
  Workload lists(int lane, int lanes) {
    return new KubernetesLists(listed, lane, lanes);
  }

  /** What watcher {@code number} asks for. */
  WatchCreateRequest watcher(int number) {
    var watcher = WatchCreateRequest.newBuilder();
    return switch (plan.workload()) {
      case WATCH -> watcher.setKey(keys.key(0)).build();
      case KUBERNETES -> {
        var type = KubernetesObjects.PREFIXES.get(number % KubernetesObjects.PREFIXES.size());
        yield watcher
            .setKey(type)
            .setRangeEnd(KubernetesObjects.endOf(type))
            .setStartRevision(listed[number] + 1)
            .setPrevKv(true)
            .setProgressNotify(true)
            .build();
      }
      default ->
          watcher.setKey(ByteString.copyFromUtf8("bench-silent/%010d".formatted(number))).build();
    };
  }

  /** The value, but that it begins with the time of sending. */
  static ByteString stamped(ByteString value) {
    var stamp = ByteBuffer.allocate(STAMP_BYTES).putLong(0, System.nanoTime());
    return UnsafeByteOperations.unsafeWrap(stamp).concat(value.substring(STAMP_BYTES));
  }

  private Workload.Request put(ByteString key, SplittableRandom random) {
    return put(key, values.any(random));
  }

  private static Workload.Request put(ByteString key, ByteString value) {
    return new Workload.Request(
        Call.PUT, PutRequest.newBuilder().setKey(key).setValue(value).build());
  }

  private final class Mixed implements Workload {
    private final double readRatio;
    private final SplittableRandom random;

    Mixed(double readRatio, SplittableRandom random) {
      this.readRatio = readRatio;
      this.random = random;
    }

    @Override
    public Request next(int client) {
      ByteString key = keys.key(random.nextInt(keys.size()));
      if (random.nextDouble() >= readRatio) {
        return put(key, random);
      }
      return new Request(
          Call.RANGE,
          RangeRequest.newBuilder().setKey(key).setSerializable(plan.serializable()).build());
    }

    @Override
    public Outcome judge(int client, Message response) {
      return response instanceof RangeResponse range && range.getKvsCount() == 0
          ? Outcome.MISS
          : Outcome.DONE;
    }
  }

  /** Reads all keys in one call; missing keys count as a miss. */
  private final class WholeRange implements Workload {
    private final Call call;
    private final int[] keysOfClient = new int[plan.clients()];
    private final RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(keys.key(0))
            .setRangeEnd(keys.key(keys.size() - 1).concat(ByteString.copyFrom(new byte[1])))
            .setSerializable(plan.serializable())
            .build();

    WholeRange(Call call) {
      this.call = call;
    }

    @Override
    public Request next(int client) {
      keysOfClient[client] = 0;
      return new Request(call, request);
    }

    @Override
    public Outcome judge(int client, Message response) {
      keysOfClient[client] += ((Int32Value) response).getValue();
      return keysOfClient[client] < keys.size() ? Outcome.MISS : Outcome.DONE;
    }
  }

  /** Grants one lease for each key. */
  private final class Grants implements Workload {
    private final int step;
    private final int[] leaseOfClient = new int[plan.clients()];
    private int next;

    Grants(int first, int step) {
      this.next = first;
      this.step = step;
    }

    @Override
    public boolean exhausted() {
      return next >= leases.length;
    }

    @Override
    public Request next(int client) {
      leaseOfClient[client] = next;
      next += step;
      return grant();
    }

    @Override
    public Outcome judge(int client, Message response) {
      if (response instanceof LeaseGrantResponse granted) {
        leases[leaseOfClient[client]] = granted.getID();
      }
      return Outcome.DONE;
    }

    @Override
    public void failed(int client) {
      next = leases.length;
    }
  }

  private static Workload.Request grant() {
    return new Workload.Request(
        Call.LEASE_GRANT, LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build());
  }

  private static final class EndlessGrants implements Workload {
    @Override
    public Request next(int client) {
      return grant();
    }
  }

  /** Requests numbered from 0, each sent once: event loop {@code first} of {@code step}. */
  private static final class Once implements Workload {
    private final int end;
    private final int step;
    private final IntFunction<Request> requests;
    private int next;

    Once(int end, int first, int step, IntFunction<Request> requests) {
      this.end = end;
      this.next = first;
      this.step = step;
      this.requests = requests;
    }

    @Override
    public boolean exhausted() {
      return next >= end;
    }

    @Override
    public Request next(int client) {
      var request = requests.apply(next);
      next += step;
      return request;
    }

    @Override
    public void failed(int client) {
      next = end;
    }
  }

  /** Renews leases; a lease that is gone counts as a miss. */
  private final class KeepAlive implements Workload {
    private final SplittableRandom random;

    KeepAlive(SplittableRandom random) {
      this.random = random;
    }

    @Override
    public Request next(int client) {
      long lease = leases[random.nextInt(leases.length)];
      return new Request(
          Call.LEASE_KEEPALIVE, LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    @Override
    public Outcome judge(int client, Message response) {
      return response instanceof LeaseKeepAliveResponse alive && alive.getTTL() == 0
          ? Outcome.MISS
          : Outcome.DONE;
    }
  }

  /** Puts the time of sending, from which watchers compute the latency. */
  private final class StampedPut implements Workload {
    private final SplittableRandom random;

    StampedPut(SplittableRandom random) {
      this.random = random;
    }

    @Override
    public Request next(int client) {
      return put(keys.key(0), stamped(values.any(random)));
    }
  }

  /**
   * Puts with a guard. Each client changes its own keys, so a guard fails only after an answer was
   * lost.
   */
  private final class GuardedPut implements Workload {
    private final SplittableRandom random;
    private final int[] keyOfClient = new int[plan.clients()];

    GuardedPut(SplittableRandom random) {
      this.random = random;
    }

    @Override
    public Request next(int client) {
      int own = (keys.size() - client - 1) / plan.clients() + 1;
      int number = client + plan.clients() * random.nextInt(own);
      keyOfClient[client] = number;
      return guarded.put(number, keys.key(number), values.any(random));
    }

    @Override
    public Outcome judge(int client, Message response) {
      return guarded.judge(keyOfClient[client], response);
    }
  }
}
