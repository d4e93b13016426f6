package dev.keelson.simulation;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The links between members, with separate faults for each direction: messages come late, out of
 * order, twice, or not at all.
 */
public final class Network {
  /** Share of messages that are changed on a link that flips bits. */
  private static final double GARBLED = 0.2;

  private final Timeline timeline;
  private final Settings.Speeds speeds;
  private final Chance chance;
  private final Map<Direction, Link> links = new TreeMap<>();
  private final Map<Long, Long> firstIds = new TreeMap<>();
  private boolean healed;
  private boolean ordered;

  private record Direction(long from, long to) implements Comparable<Direction> {
    @Override
    public int compareTo(Direction other) {
      int byFrom = Long.compare(from, other.from);
      return byFrom != 0 ? byFrom : Long.compare(to, other.to);
    }
  }

  private static final class Link {
    int cuts;
    long cloggedUntil;
    long garbledUntil;
    long slowNanos;
    long lastArrival;
    long narrowUntil;
    long bytesPerSecond;

    /** When each connection will have sent what it has queued. */
    final Map<Connection, Long> busyUntil = new EnumMap<>(Connection.class);
  }

  /** The connections of a link. Each has its own queue while the link is narrow. */
  public enum Connection {
    CONTROL,
    DATA,
    SNAPSHOT
  }

  /** What a message occupies. */
  record Cargo(Connection connection, long bytes) {
    static final Cargo SMALL = new Cargo(Connection.CONTROL, 64);

    /** Simulated values have a few bytes, and stand for large ones. */
    private static final int SCALE = 2_000;

    static Cargo of(Connection connection, long payloadBytes) {
      return new Cargo(connection, SMALL.bytes + SCALE * payloadBytes);
    }
  }

  Network(Timeline timeline, Settings.Speeds speeds, Chance chance) {
    this.timeline = timeline;
    this.speeds = speeds;
    this.chance = chance;
  }

  boolean isCut(long from, long to) {
    return link(from, to).cuts > 0;
  }

  /** Whether the link is open in both directions. Callable from any thread between two events. */
  boolean passes(long one, long two) {
    return isOpen(one, two) && isOpen(two, one);
  }

  private boolean isOpen(long from, long to) {
    var link = links.get(direction(from, to));
    return link == null || link.cuts == 0;
  }

  /** Cuts may overlap: each is ended by one {@link #mend}. */
  public void cut(long from, long to) {
    link(from, to).cuts++;
  }

  void mend(long from, long to) {
    var link = link(from, to);
    link.cuts = Math.max(0, link.cuts - 1);
  }

  void clog(long from, long to, long nanos) {
    link(from, to).cloggedUntil = timeline.now() + nanos;
  }

  /** Limits each connection in this direction for a while. */
  void narrow(long from, long to, long bytesPerSecond, long nanos) {
    var link = link(from, to);
    link.bytesPerSecond = bytesPerSecond;
    link.narrowUntil = timeline.now() + nanos;
  }

  void garble(long from, long to, long nanos) {
    link(from, to).garbledUntil = timeline.now() + nanos;
  }

  /** What arrives instead of these bytes; empty if they arrive unchanged. */
  Optional<byte[]> garbled(long from, long to, byte[] sent) {
    if (link(from, to).garbledUntil <= timeline.now() || !chance.happens(GARBLED)) {
      return Optional.empty();
    }
    var arrived = sent.clone();
    int bit = chance.nextInt(Byte.SIZE * arrived.length);
    arrived[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
    return Optional.of(arrived);
  }

  /** Adds this delay to everything in this direction, until {@link #restore}. */
  public void slow(long from, long to, long nanos) {
    link(from, to).slowNanos = nanos;
  }

  /** From now on a delayed message holds up the later ones on its link, as in TCP. */
  void keepOrder() {
    ordered = true;
  }

  /** From now on no message is lost or duplicated by chance. */
  void heal() {
    healed = true;
  }

  /** Mends this direction for good. */
  public void restore(long from, long to) {
    var link = link(from, to);
    link.cuts = 0;
    link.cloggedUntil = 0;
    link.garbledUntil = 0;
    link.narrowUntil = 0;
    link.slowNanos = 0;
  }

  /** Carries a message, which may be lost or arrive twice. */
  void carry(long from, long to, Cargo cargo, int actor, Runnable arrival) {
    if (!healed && chance.happens(speeds.drop())) {
      return;
    }
    deliver(from, to, cargo, actor, arrival);
    if (!healed && chance.happens(speeds.twice())) {
      deliver(from, to, cargo, actor, arrival);
    }
  }

  /** As a connection does: once, if the link is open both when it is sent and when it arrives. */
  void carryReliably(long from, long to, Cargo cargo, int actor, Runnable arrival) {
    deliver(from, to, cargo, actor, arrival);
  }

  private void deliver(long from, long to, Cargo cargo, int actor, Runnable arrival) {
    if (isCut(from, to)) {
      return;
    }
    var link = link(from, to);
    long delay = delay(from, to);
    if (link.narrowUntil > timeline.now()) {
      delay = enqueue(link, cargo, delay);
    } else if (ordered) {
      delay = Math.max(delay, link.lastArrival - timeline.now());
      link.lastArrival = timeline.now() + delay;
    }
    timeline.plan(
        delay,
        actor,
        () -> {
          if (!isCut(from, to)) {
            arrival.run();
          }
        });
  }

  /** Returns when the message arrives, which is after all earlier ones of its connection. */
  private long enqueue(Link link, Cargo cargo, long delay) {
    long now = timeline.now();
    long begins = Math.max(now + delay, link.busyUntil.getOrDefault(cargo.connection, 0L));
    long sent = begins + cargo.bytes * 1_000_000_000 / link.bytesPerSecond;
    long arrives = Math.max(begins, Math.min(sent, link.narrowUntil));
    link.busyUntil.put(cargo.connection, arrives);
    return arrives - now;
  }

  /** Whether data is in transit on a narrow link. */
  boolean isSending(long from, long to) {
    return link(from, to).busyUntil.getOrDefault(Connection.DATA, 0L) > timeline.now();
  }

  /** How long a message takes now. */
  long delay(long from, long to) {
    var link = link(from, to);
    long clogged = Math.max(0, link.cloggedUntil - timeline.now());
    return clogged
        + link.slowNanos
        + chance.delay(healed ? Math.min(speeds.networkNanos(), 1_000_000) : speeds.networkNanos());
  }

  private Link link(long from, long to) {
    return links.computeIfAbsent(direction(from, to), _ -> new Link());
  }

  /** A machine keeps the faults of its links when its member gets another id. */
  void sameMachine(long id, long formerId) {
    firstIds.putIfAbsent(id, firstIds.getOrDefault(formerId, formerId));
  }

  private Direction direction(long from, long to) {
    return new Direction(firstIds.getOrDefault(from, from), firstIds.getOrDefault(to, to));
  }
}
