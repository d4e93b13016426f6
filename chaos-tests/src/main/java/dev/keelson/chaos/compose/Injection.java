package dev.keelson.chaos.compose;

import dev.keelson.chaos.harness.NetworkNamespace.Limit;
import dev.keelson.server.config.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One fault, with its targets resolved to container IDs.
 *
 * @param text the command that injects it, with names instead of roles
 * @param containers those that it pauses, kills or disconnects
 * @param links those that it cuts or slows
 * @param limit of slow links
 */
record Injection(
    Effect effect, String text, List<String> containers, List<Link> links, Limit limit) {
  /** So high that only the delay of a slow link matters. */
  static final long UNLIMITED = 10_000_000_000L;

  private static final Limit NO_LIMIT = new Limit(UNLIMITED, 0);

  /** What a fault does to its containers and links. */
  enum Effect {
    DROP,
    SLOW,
    PAUSE,
    KILL
  }

  /** One direction between two containers. */
  record Link(String from, String to) {}

  /** Cuts the targets off from the other members. */
  static Injection isolate(Project project, List<Container> targets) {
    if (project.membersExcept(targets).isEmpty()) {
      throw new IllegalArgumentException(
          "there is no other member to isolate from; to cut off clients, use disconnect");
    }
    var links = links(project, List.of(targets, project.membersExcept(targets)));
    return dropping("isolate " + project.namesOf(targets), links);
  }

  /** Cuts all links between containers of different groups. */
  static Injection split(Project project, List<List<Container>> groups) {
    String names = groups.stream().map(project::namesOf).collect(Collectors.joining(" "));
    return dropping("split " + names, links(project, groups));
  }

  static Injection cut(Project project, List<Container> from, List<Container> to) {
    var links = new ArrayList<>(links(project, List.of(from, to)));
    links.removeIf(link -> !ids(from).contains(link.from()));
    return dropping("cut " + project.namesOf(from) + " " + project.namesOf(to), links);
  }

  private static Injection dropping(String text, List<Link> links) {
    return new Injection(Effect.DROP, text, List.of(), links, NO_LIMIT);
  }

  /** Drops all traffic of the targets, including that to the host and to the internet. */
  static Injection disconnect(Project project, List<Container> targets) {
    var links = new ArrayList<Link>();
    for (Container target : targets) {
      requireOwnNetwork(project, target);
      for (Container other : project.containers()) {
        if (!other.equals(target)) {
          links.addAll(
              List.of(new Link(target.id(), other.id()), new Link(other.id(), target.id())));
        }
      }
    }
    String text = "disconnect " + project.namesOf(targets);
    return new Injection(Effect.DROP, text, ids(targets), links, NO_LIMIT);
  }

  /** Slows all links between containers of different groups. */
  static Injection slow(Project project, List<List<Container>> groups, Limit limit) {
    var text = new StringBuilder("slow");
    groups.forEach(group -> text.append(' ').append(project.namesOf(group)));
    if (limit.bytesPerSecond() != UNLIMITED) {
      text.append(" --rate=").append(limit.bytesPerSecond());
    }
    if (limit.delayMillis() != 0) {
      text.append(" --delay=").append(GoDuration.text(Duration.ofMillis(limit.delayMillis())));
    }
    return new Injection(Effect.SLOW, text.toString(), List.of(), links(project, groups), limit);
  }

  static Injection pause(Project project, List<Container> targets) {
    String text = "pause " + project.namesOf(targets);
    return new Injection(Effect.PAUSE, text, ids(targets), List.of(), NO_LIMIT);
  }

  static Injection kill(Project project, List<Container> targets) {
    for (Container target : targets) {
      if (target.isTemporary()) {
        throw new IllegalArgumentException(
            project.nameOf(target) + " was started with --rm, so a kill could not be healed");
      }
      for (Container other : project.containers()) {
        if (other.isRunning() && other.usesNetworkOf(target)) {
          throw new IllegalArgumentException(
              "%s uses the network of %s, and would not get it back after a kill"
                  .formatted(project.nameOf(other), project.nameOf(target)));
        }
      }
    }
    String text = "kill " + project.namesOf(targets);
    return new Injection(Effect.KILL, text, ids(targets), List.of(), NO_LIMIT);
  }

  private static List<Link> links(Project project, List<List<Container>> groups) {
    var seen = new HashSet<Container>();
    var links = new ArrayList<Link>();
    boolean anyConnected = false;
    for (List<Container> group : groups) {
      for (Container one : group) {
        requireOwnNetwork(project, one);
        if (seen.contains(one)) {
          throw new IllegalArgumentException(project.nameOf(one) + " is on both sides");
        }
        for (Container other : seen) {
          links.addAll(List.of(new Link(one.id(), other.id()), new Link(other.id(), one.id())));
          anyConnected |= !one.addressesFor(other).isEmpty();
        }
      }
      seen.addAll(group);
    }
    if (!anyConnected) {
      throw new IllegalArgumentException(
          project.namesOf(groups.getFirst())
              + " shares no network with a running container on the other side; to drop all"
              + " traffic of a container, use disconnect");
    }
    return links;
  }

  private static void requireOwnNetwork(Project project, Container container) {
    if (container.isRunning() && !container.hasOwnNetwork()) {
      throw new IllegalArgumentException(
          project.nameOf(container)
              + " has no IP address of its own. With network_mode host, service or container, a"
              + " network fault would affect others; attach it to a Compose network");
    }
  }

  private static List<String> ids(List<Container> containers) {
    return containers.stream().map(Container::id).toList();
  }

  /** The containers whose network it changes. */
  Stream<String> ends() {
    Stream<String> linked = links.stream().flatMap(link -> Stream.of(link.from(), link.to()));
    return effect == Effect.DROP ? Stream.concat(containers.stream(), linked) : linked;
  }

  /** False once its containers have been removed or recreated. */
  boolean existsIn(Project project) {
    return containers.isEmpty()
        ? links.stream().anyMatch(link -> has(project, link.from()) && has(project, link.to()))
        : containers.stream().anyMatch(id -> has(project, id));
  }

  private static boolean has(Project project, String id) {
    return project.container(id).isPresent();
  }

  boolean does(Effect what, Container target) {
    return effect == what && containers.contains(target.id());
  }
}
