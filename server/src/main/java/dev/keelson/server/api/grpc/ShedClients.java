package dev.keelson.server.api.grpc;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.replication.replica.Replica;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * What the connections of a member share while it moves its clients to the others (ADR 29): the
 * periodic check, and the calls that were refused and may return. Thread-safe.
 */
public final class ShedClients {
  /** A new connection waits so long. A client that has another member uses that one meanwhile. */
  public static final long HOLD_MILLIS = 300;

  static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(HOLD_MILLIS);

  private static final long REMEMBER_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_REMEMBERED = 4_096;

  private final Replica replica;
  private final Clock clock;
  private final Set<Runnable> connections = ConcurrentHashMap.newKeySet();

  /** Oldest first. Guarded by this. */
  private final ArrayDeque<Refusal> refusals = new ArrayDeque<>();

  private boolean wasOn;

  /**
   * Identifies a call across its attempts.
   *
   * @param hash of the client's host, the method and the start of the request
   */
  record CallIdentity(int hash, long deadlineNanos) {
    /**
     * An equal call that starts after the hold has a deadline that is later by at least the hold.
     */
    boolean matches(CallIdentity other) {
      return hash == other.hash && Math.abs(deadlineNanos - other.deadlineNanos) < HOLD_NANOS / 2;
    }
  }

  private record Refusal(CallIdentity call, long nanos) {}

  public ShedClients(Replica replica, Clock clock) {
    this.replica = replica;
    this.clock = clock;
  }

  public boolean isOn() {
    return replica.isShedding() || replica.isCutOff();
  }

  /** Whether a new connection must wait, because it could receive a call that was just refused. */
  public boolean holdsConnections() {
    return isOn() && hasRefusals();
  }

  private synchronized boolean hasRefusals() {
    forgetOld();
    return !refusals.isEmpty();
  }

  /** Whether the other members have confirmed that they can take the clients. */
  boolean isConfirmed() {
    return replica.isShedding();
  }

  /** Call it several times per second, from one thread. */
  public void poll() {
    boolean isOn = isOn();
    if (isOn || wasOn) {
      connections.forEach(Runnable::run);
    }
    wasOn = isOn;
  }

  long now() {
    return clock.nanoTime();
  }

  /** Runs the action on the channel's thread at each poll while shedding, and once afterwards. */
  void register(Channel channel, Runnable poll) {
    Runnable onItsThread = () -> channel.eventLoop().execute(poll);
    connections.add(onItsThread);
    channel.closeFuture().addListener(unused -> connections.remove(onItsThread));
  }

  /** Returns false if the call could not be recognized again, and so must not be refused. */
  synchronized boolean remember(CallIdentity call) {
    forgetOld();
    return refusals.size() < MAX_REMEMBERED && refusals.add(new Refusal(call, now()));
  }

  /** Whether this call was refused, and has waited through a hold instead of going elsewhere. */
  synchronized boolean hasReturned(CallIdentity call) {
    forgetOld();
    long now = now();
    return refusals.stream()
        .anyMatch(one -> one.call.matches(call) && now - one.nanos >= HOLD_NANOS);
  }

  private void forgetOld() {
    long now = now();
    while (!refusals.isEmpty() && now - refusals.getFirst().nanos > REMEMBER_NANOS) {
      refusals.removeFirst();
    }
  }
}
