package dev.keelson.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Which members can connect to each other, as far as TLS decides that. It does so in handshakes
 * alone: connections go on until something else breaks them.
 */
final class Handshakes {
  /** Production's limit of one handshake. */
  private static final long PATIENCE_NANOS = 5_000_000_000L;

  private final Timeline timeline;

  /** By member; others show a sound certificate. */
  private final Map<Long, Shown> shown = new HashMap<>();

  /** By the member that dials. */
  private final Map<Long, Long> hangingUntil = new HashMap<>();

  /** How often all connections of a member broke at once. */
  private final Map<Long, Integer> breaks = new HashMap<>();

  /** What is wrong with a certificate. A test holds it to production's check. */
  enum Flaw {
    EXPIRED,
    REVOKED,
    /** Of a new authority, which some members do not trust yet. */
    NEW_AUTHORITY,
    /** Not meant for clients, and so of no use to a member that dials. */
    FOR_SERVERS;

    /**
     * Whether the other side of a handshake refuses it.
     *
     * @param dials whether the certificate's member began the handshake
     * @param informed whether the other side has the newest revocation list and authorities
     */
    boolean isRefused(boolean dials, boolean informed) {
      return switch (this) {
        case EXPIRED -> true;
        case REVOKED -> informed;
        case NEW_AUTHORITY -> !informed;
        case FOR_SERVERS -> dials;
      };
    }
  }

  /** A bad certificate, and the members that have the newest revocation list and authorities. */
  private record Shown(Flaw flaw, Set<Long> informed) {
    boolean isRefused(boolean dials, long by) {
      return flaw.isRefused(dials, informed.contains(by));
    }
  }

  Handshakes(Timeline timeline) {
    this.timeline = timeline;
  }

  /** From now on the member shows a bad certificate. */
  void show(long member, Flaw flaw, Set<Long> informed) {
    shown.put(member, new Shown(flaw, informed));
  }

  /** The member gets a good certificate, without a restart. */
  void exchange(long member) {
    shown.remove(member);
  }

  /**
   * Handshakes that the member begins within this time stop in the middle; it tries again only when
   * the last one has taken too long.
   */
  void hang(long dialler, long nanos) {
    long attempts = 1 + nanos / PATIENCE_NANOS;
    hangingUntil.merge(dialler, timeline.now() + attempts * PATIENCE_NANOS, Math::max);
  }

  /** Breaks all connections to and from a member. */
  void breakConnectionsOf(long member) {
    breaks.merge(member, 1, Integer::sum);
  }

  /** Changes when the connections between these two break. */
  int era(long one, long two) {
    return breaks.getOrDefault(one, 0) + breaks.getOrDefault(two, 0);
  }

  /** Why the first cannot connect to the second now; empty if it can. */
  Optional<String> obstacle(long dialler, long listener) {
    if (shown.isEmpty() && hangingUntil.isEmpty()) {
      return Optional.empty();
    }
    if (hangingUntil.getOrDefault(dialler, 0L) > timeline.now()) {
      return Optional.of("unfinished handshakes");
    }
    var client = shown.get(dialler);
    if (client != null && client.isRefused(true, listener)) {
      return Optional.of("certificates refused: " + client.flaw);
    }
    var server = shown.get(listener);
    return server != null && server.isRefused(false, dialler)
        ? Optional.of("certificates refused: " + server.flaw)
        : Optional.empty();
  }

  /** All certificates are good, and all handshakes end. */
  void heal() {
    shown.clear();
    hangingUntil.clear();
  }
}
