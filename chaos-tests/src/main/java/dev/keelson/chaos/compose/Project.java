package dev.keelson.chaos.compose;

import dev.keelson.chaos.Names;
import dev.keelson.chaos.workload.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The containers of one Compose project at one moment. No other container is ever changed. */
record Project(String name, List<Container> containers) {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);
  private static final List<String> ROLES = List.of("leader", "follower", "members");

  /** Reads the current state of a project. */
  static Project read(String name) {
    return new Project(name, Engine.containers(Container.PROJECT + "=" + name));
  }

  /**
   * Finds the project with this name, or, if the name is empty, the one that Compose started in
   * this directory.
   */
  static Project find(String name, List<String> directories) {
    var all = new TreeSet<String>();
    var found = new TreeSet<String>();
    for (Container container : Engine.containers(Container.PROJECT)) {
      String project = container.label(Container.PROJECT);
      all.add(project);
      if (name.isEmpty()
          ? directories.contains(container.label(Container.PROJECT + ".working_dir"))
          : name.equals(project)) {
        found.add(project);
      }
    }
    if (found.size() == 1) {
      return read(found.first());
    }
    if (all.isEmpty()) {
      throw new IllegalArgumentException("no Compose project exists; run docker compose up -d");
    }
    if (!name.isEmpty()) {
      throw new IllegalArgumentException(Names.unknown("project", name, all));
    }
    throw new IllegalArgumentException(
        (found.isEmpty() ? "no Compose project was" : "several Compose projects were")
            + " started in this directory; choose one with --project-name: "
            + String.join(", ", found.isEmpty() ? all : found));
  }

  Optional<Container> container(String id) {
    return containers.stream().filter(container -> container.id().equals(id)).findAny();
  }

  List<Container> members() {
    List<Container> members = containers.stream().filter(Container::isMember).toList();
    if (members.isEmpty()) {
      throw new IllegalArgumentException(
          "project %s has no Keelson members; give their services the label %s: \"true\""
              .formatted(name, Container.MEMBER));
    }
    return members;
  }

  List<Container> membersExcept(List<Container> others) {
    return members().stream().filter(member -> !others.contains(member)).toList();
  }

  /** Empty during an election, and while a deposed leader has not noticed yet. */
  Optional<Container> currentLeader() {
    List<Container> leaders =
        containers.stream()
            .filter(container -> container.isMember() && container.reports("etcd_server_is_leader"))
            .toList();
    return leaders.size() == 1 ? Optional.of(leaders.getFirst()) : Optional.empty();
  }

  /** Whether every member that is running knows a leader. */
  boolean isWhole() {
    return containers.stream()
        .filter(container -> container.isMember() && container.isRunning())
        .allMatch(member -> member.reports("etcd_server_has_leader"));
  }

  /** Waits for the end of an election. */
  Container leader() {
    var leader = new AtomicReference<Optional<Container>>(Optional.empty());
    long running = members().stream().filter(one -> one.isRunning() && !one.isPaused()).count();
    Time.ofThisMachine()
        .await(
            running == 0 ? Duration.ZERO : ELECTION_TIMEOUT,
            () -> {
              leader.set(currentLeader());
              return leader.get().isPresent();
            });
    return leader
        .get()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no member reports that it is the leader; heal the active faults, or name a"
                        + " member. With TLS, members need HEALTH_PORT, as for the health check"));
  }

  /** The service's name if it has only this container, otherwise the container's name. */
  String nameOf(Container container) {
    return named(container.service()).size() == 1 ? container.service() : container.name();
  }

  String namesOf(List<Container> group) {
    return group.stream().map(this::nameOf).collect(Collectors.joining(","));
  }

  private List<Container> named(String word) {
    return containers.stream()
        .filter(container -> word.equals(container.service()) || word.equals(container.name()))
        .toList();
  }

  /**
   * Resolves comma-separated lists of services, containers and roles. {@code follower} and {@code
   * members} choose from the members that no other word has chosen.
   */
  List<List<Container>> resolve(List<String> lists) {
    var groups = new ArrayList<Set<Container>>();
    lists.forEach(_ -> groups.add(new LinkedHashSet<>()));
    var taken = new ArrayList<Container>();
    for (String turn : List.of("", "leader", "follower", "members")) {
      for (int i = 0; i < lists.size(); i++) {
        for (String word : lists.get(i).strip().split("\\s*,\\s*", -1)) {
          boolean isRole = ROLES.contains(word) && named(word).isEmpty();
          if (turn.equals(isRole ? word : "")) {
            List<Container> chosen = isRole ? inRole(word, taken) : service(word);
            groups.get(i).addAll(chosen);
            taken.addAll(chosen);
          }
        }
      }
    }
    return groups.stream().map(List::copyOf).toList();
  }

  private List<Container> inRole(String role, List<Container> taken) {
    if (role.equals("leader")) {
      return List.of(leader());
    }
    Stream<Container> rest = membersExcept(taken).stream().filter(Container::isRunning);
    if (role.equals("follower")) {
      Container leader = leader();
      rest = rest.filter(member -> !member.equals(leader) && !member.isPaused()).limit(1);
    }
    List<Container> chosen = rest.toList();
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException("no running member is left for '" + role + "'");
    }
    return chosen;
  }

  /** The containers of a service, or the container with this name. */
  List<Container> require(String word) {
    if (named(word).isEmpty()) {
      var known = new TreeSet<>(ROLES);
      containers.forEach(
          container -> known.addAll(List.of(container.service(), nameOf(container))));
      throw new IllegalArgumentException(Names.unknown("target", word, known));
    }
    return named(word);
  }

  boolean isRunning(String word) {
    return named(word).stream().anyMatch(Container::isRunning);
  }

  /** As {@link #require}, but only the running containers. */
  List<Container> service(String word) {
    List<Container> running = require(word).stream().filter(Container::isRunning).toList();
    if (running.isEmpty()) {
      throw new IllegalArgumentException(
          word + " is not running; start it, or wait for its restart");
    }
    return running;
  }
}
