package dev.keelson.chaos.compose;

import dev.keelson.chaos.compose.Injection.Effect;
import dev.keelson.chaos.compose.Injection.Link;
import dev.keelson.chaos.harness.NetworkNamespace;
import dev.keelson.chaos.harness.NetworkNamespace.Limit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * The network of a project under its active faults. Both ends of a cut drop its packets, so the cut
 * survives the restart of one end, which loses its rules.
 */
record Network(Project project, List<Injection> active) {
  private static final int PROBES = 16;
  private static final Duration NO_REPLY = Duration.ofMillis(300);
  private static final Duration REPLY = Duration.ofSeconds(2);
  // A restarted container can have a new MAC address, which the others learn within 10 s.
  private static final int PINGS = 6;

  /** Sets the rules of a container to those of the active faults, and removes all others. */
  void apply(Container container) {
    var sources = new TreeSet<String>();
    var destinations = new TreeSet<String>();
    var limits = new TreeMap<String, Limit>();
    for (Injection fault : active) {
      if (fault.does(Effect.DROP, container)) {
        sources.add(NetworkNamespace.EVERYWHERE);
        destinations.add(NetworkNamespace.EVERYWHERE);
      }
      for (Container other : project.containers()) {
        List<String> addresses = other.addressesFor(container);
        boolean sends = fault.links().contains(new Link(container.id(), other.id()));
        if (fault.effect() == Effect.SLOW && sends) {
          addresses.forEach(address -> limits.merge(address, fault.limit(), Network::worse));
        } else if (sends) {
          destinations.addAll(addresses);
        }
        if (fault.effect() == Effect.DROP
            && fault.links().contains(new Link(other.id(), container.id()))) {
          sources.addAll(addresses);
        }
      }
    }
    container.network().drop(sources, destinations);
    container.network().limit(limits);
  }

  private static Limit worse(Limit one, Limit other) {
    return new Limit(
        Math.min(one.bytesPerSecond(), other.bytesPerSecond()),
        Math.max(one.delayMillis(), other.delayMillis()));
  }

  /** Checks an active fault, and describes a container or a link on which it has no effect. */
  Optional<String> findUnaffected(Injection fault) {
    for (Container target : project.containers()) {
      if (target.isRunning()
          ? fault.does(Effect.KILL, target)
              || (fault.does(Effect.PAUSE, target) && !target.isPaused())
          : fault.does(Effect.PAUSE, target) || fault.does(Effect.DROP, target)) {
        return Optional.of(
            project.nameOf(target) + (target.isRunning() ? " is running" : " is not running"));
      }
    }
    if (fault.containers().isEmpty() && find(fault, _ -> true).isEmpty()) {
      return Optional.of("no link has two running ends");
    }
    Predicate<Route> isUnaffected =
        fault.effect() == Effect.DROP
            ? route -> route.ping(NO_REPLY).isPresent()
            : route -> !has(Effect.DROP, route) && !isSlow(route, fault.limit());
    return find(fault, isUnaffected).map(route -> describe(route, "has a normal link to"));
  }

  private static boolean isSlow(Route route, Limit limit) {
    // A reply can take any time on a full link, so only a quick one disproves the fault.
    Duration delay = Duration.ofMillis(limit.delayMillis());
    return route.ping(NO_REPLY).filter(time -> time.compareTo(delay) < 0).isEmpty()
        && route.from().network().limitedPackets() > 0;
  }

  /** Probes the links of a healed fault, and describes one that is cut without a reason. */
  Optional<String> findBroken(Injection healed) {
    Predicate<Route> isBroken =
        route ->
            !has(Effect.DROP, route)
                && !has(Effect.SLOW, route)
                && IntStream.range(0, PINGS).allMatch(_ -> route.ping(REPLY).isEmpty());
    return find(healed, isBroken).map(route -> describe(route, "gets no reply to a ping from"));
  }

  private String describe(Route route, String relation) {
    return String.join(" ", project.nameOf(route.from()), relation, project.nameOf(route.to()));
  }

  private boolean has(Effect effect, Route route) {
    var there = new Link(route.from().id(), route.to().id());
    var back = new Link(route.to().id(), route.from().id());
    return active.stream()
        .filter(fault -> fault.effect() == effect)
        .anyMatch(
            fault ->
                fault.links().contains(there)
                    || fault.links().contains(back)
                    || fault.does(effect, route.from())
                    || fault.does(effect, route.to()));
  }

  private Optional<Route> find(Injection fault, Predicate<Route> probe) {
    var routes = new ArrayList<Route>();
    for (Container from : project.containers()) {
      for (Container to : project.containers()) {
        if (fault.links().contains(new Link(from.id(), to.id()))) {
          to.addressesFor(from).forEach(address -> routes.add(new Route(from, to, address)));
        }
      }
    }
    return routes.stream()
        .gather(Gatherers.mapConcurrent(PROBES, route -> Optional.of(route).filter(probe)))
        .flatMap(Optional::stream)
        .toList()
        .stream()
        .findFirst();
  }

  private record Route(Container from, Container to, String address) {
    /** The kernel replies, so a paused container does too. */
    Optional<Duration> ping(Duration timeout) {
      return from.network().ping(address, timeout);
    }
  }
}
