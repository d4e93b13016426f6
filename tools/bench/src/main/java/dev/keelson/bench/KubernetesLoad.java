package dev.keelson.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * What API servers send for the kubelets of some nodes. Every node renews its lease each 10 seconds
 * and reports its status each 5 minutes. Of a hundred nodes one replaces a pod each second, which
 * is written six times and told by four events. Lists begin with a read of the newest revision.
 */
final class KubernetesLoad implements Workload {
  // Operations of a node in 1,000 seconds.
  private static final int RENEWALS = 100;
  private static final int STATUSES = 3;
  private static final int POD_WRITES = 60;
  private static final int EVENTS = 40;
  private static final int REVISION_READS = 20;
  private static final int ALL = RENEWALS + STATUSES + POD_WRITES + EVENTS + REVISION_READS;

  /** Events share a lease, as many as an API server lets them. */
  private static final int EVENTS_OF_A_LEASE = 1_000;

  private static final long EVENT_TTL_SECONDS = 3_660;

  /** The life of a pod that is replaced: its deletion is asked for, then it comes back. */
  private enum PodStep {
    MARK,
    DELETE,
    CREATE,
    BIND,
    START,
    READY;

    Optional<PodStep> next() {
      return switch (this) {
        case MARK -> Optional.of(DELETE);
        case DELETE -> Optional.of(CREATE);
        case CREATE -> Optional.of(BIND);
        case BIND -> Optional.of(START);
        case START -> Optional.of(READY);
        case READY -> Optional.empty();
      };
    }
  }

  private record PodChange(int number, PodStep step) {}

  private final KubernetesObjects objects;
  private final GuardedKeys keys;
  private final SplittableRandom random;
  private final int nodes;
  private final int lane;
  private final int lanes;

  /** What each client waits for. */
  private final Map<Integer, Function<Message, Outcome>> judges = new HashMap<>();

  private final ArrayDeque<PodChange> changing = new ArrayDeque<>();
  private int renewed;
  private int reported;
  private int replaced;
  private long event;
  private long lease;
  private int eventsLeft;
  private boolean granting;

  /** The load of every {@code lanes}-th node. */
  KubernetesLoad(
      KubernetesObjects objects,
      GuardedKeys keys,
      int nodes,
      int lane,
      int lanes,
      SplittableRandom random) {
    this.objects = objects;
    this.keys = keys;
    this.nodes = nodes;
    this.lane = lane;
    this.lanes = lanes;
    this.random = random;
    this.event = random.nextLong();
  }

  /** The operations a second of so many nodes. */
  static double ratePerSecond(int nodes) {
    return nodes * (ALL / 1_000.0);
  }

  @Override
  public Request next(int client) {
    int choice = random.nextInt(ALL) - RENEWALS;
    if (choice < 0) {
      return put(client, objects.lease(node(renewed++)));
    }
    choice -= STATUSES;
    if (choice < 0) {
      return put(client, objects.node(node(reported++)));
    }
    choice -= POD_WRITES;
    if (choice < 0) {
      return changePod(client);
    }
    choice -= EVENTS;
    return choice < 0 ? event(client) : readRevision(client);
  }

  /** This lane's nodes in turn. */
  private int node(int count) {
    int own = (nodes - lane - 1) / lanes + 1;
    return lane + lanes * (count % own);
  }

  private Request put(int client, int number) {
    judges.put(client, response -> keys.judge(number, response));
    return keys.put(number, objects.key(number), stamped(number));
  }

  private ByteString stamped(int number) {
    return Workloads.stamped(objects.value(number, random));
  }

  private Request changePod(int client) {
    var waiting = changing.poll();
    var change = waiting == null ? new PodChange(nextPod(), PodStep.MARK) : waiting;
    int number = change.number();
    judges.put(
        client,
        response -> {
          var outcome = keys.judge(number, response);
          change.step().next().ifPresent(next -> changing.add(new PodChange(number, next)));
          return outcome;
        });
    return change.step() == PodStep.DELETE
        ? keys.delete(number, objects.key(number))
        : keys.put(number, objects.key(number), stamped(number));
  }

  private int nextPod() {
    int pod = replaced++;
    return objects.pod(node(pod), pod / nodes % KubernetesObjects.PODS_PER_NODE);
  }

  private Request event(int client) {
    if (eventsLeft == 0 && !granting) {
      return grantLease(client);
    }
    if (lease == 0) {
      return readRevision(client); // until the first lease is granted
    }
    eventsLeft = Math.max(0, eventsLeft - 1);
    var key = KubernetesObjects.eventKey(event++);
    var put =
        PutRequest.newBuilder()
            .setKey(key)
            .setValue(Workloads.stamped(objects.eventValue(random)))
            .setLease(lease);
    judges.put(client, _ -> Outcome.DONE);
    return new Request(
        Call.TXN,
        TxnRequest.newBuilder()
            .addCompare(GuardedKeys.unchangedSince(key, 0))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .build());
  }

  private Request grantLease(int client) {
    granting = true;
    judges.put(
        client,
        response -> {
          granting = false;
          if (response instanceof LeaseGrantResponse granted) {
            lease = granted.getID();
            eventsLeft = EVENTS_OF_A_LEASE;
          }
          return Outcome.DONE;
        });
    return new Request(
        Call.LEASE_GRANT, LeaseGrantRequest.newBuilder().setTTL(EVENT_TTL_SECONDS).build());
  }

  private Request readRevision(int client) {
    judges.put(client, _ -> Outcome.DONE);
    var type = KubernetesObjects.PREFIXES.get(random.nextInt(KubernetesObjects.PREFIXES.size()));
    return new Request(Call.RANGE, RangeRequest.newBuilder().setKey(type).setLimit(1).build());
  }

  @Override
  public Outcome judge(int client, Message response) {
    var judge = judges.remove(client);
    return judge == null ? Outcome.DONE : judge.apply(response);
  }

  /** A pod whose change failed stays as it is; the next guard on it tells what came of it. */
  @Override
  public void failed(int client) {
    judges.remove(client);
    granting = false;
  }
}
