package dev.keelson.server.api.grpc;

import dev.keelson.machine.time.Clock;
import io.grpc.MethodDescriptor;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Moves unchanged gRPC clients to other members while this one sheds them (ADR 29). A connection
 * that carries ordinary calls gets GOAWAY, and its new calls are refused unprocessed, which gRPC
 * libraries retry elsewhere. The client's immediate reconnect is refused too, so that it backs off.
 * Other connections are accepted, because health checks and diagnosis need them. Thread-safe.
 */
public final class ShedClients {
  /** For a port that never sheds. */
  public static final ShedClients NEVER = new ShedClients(() -> false, () -> 0);

  /** A later connection is not taken for a reconnect. */
  private static final long RECONNECT_NANOS = 1_000_000_000;

  /** Diagnosis, and lease renewals, which only the leader needs to process. */
  private static final List<String> SERVED =
      List.of(
          "grpc.",
          "keelson.inspect.",
          "etcdserverpb.Maintenance/",
          "etcdserverpb.Cluster/MemberList",
          "etcdserverpb.Lease/LeaseKeepAlive");

  private final BooleanSupplier shedding;
  private final Clock clock;
  private final Set<Runnable> connections = ConcurrentHashMap.newKeySet();

  /** Oldest first. Guarded by this. */
  private final ArrayDeque<Dismissal> dismissals = new ArrayDeque<>();

  private record Dismissal(String host, long nanos) {}

  public ShedClients(BooleanSupplier shedding, Clock clock) {
    this.shedding = shedding;
    this.clock = clock;
  }

  public boolean isOn() {
    return shedding.getAsBoolean();
  }

  /** Dismisses the connections that have carried ordinary calls. Call it periodically. */
  public void look() {
    if (isOn()) {
      connections.forEach(Runnable::run);
    }
  }

  /** Whether a new connection replaces one that was just dismissed. True once for each. */
  public synchronized boolean isReconnect(Channel channel) {
    forgetOld();
    for (var each = dismissals.iterator(); each.hasNext(); ) {
      if (each.next().host.equals(hostOf(channel))) {
        each.remove();
        return true;
      }
    }
    return false;
  }

  static boolean serves(MethodDescriptor<?, ?> method) {
    return SERVED.stream().anyMatch(method.getFullMethodName()::startsWith);
  }

  /** Runs the action on the channel's thread at each look while this member sheds. */
  void register(Channel channel, Runnable dismiss) {
    Runnable onItsThread = () -> channel.eventLoop().execute(dismiss);
    connections.add(onItsThread);
    channel.closeFuture().addListener(unused -> connections.remove(onItsThread));
  }

  synchronized void dismissed(Channel channel) {
    forgetOld();
    dismissals.addLast(new Dismissal(hostOf(channel), clock.nanoTime()));
  }

  private void forgetOld() {
    long now = clock.nanoTime();
    while (!dismissals.isEmpty() && now - dismissals.getFirst().nanos > RECONNECT_NANOS) {
      dismissals.removeFirst();
    }
  }

  private static String hostOf(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress address
        ? address.getHostString()
        : "";
  }
}
