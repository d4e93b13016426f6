package dev.keelson.chaos.compose;

import dev.keelson.chaos.harness.NetworkNamespace.Limit;
import java.util.List;
import java.util.Locale;

/** The faults of a schedule. Those of members have the names that {@code ./dev chaos} uses. */
enum ScheduledFault {
  KILL_LEADER,
  KILL_FOLLOWER,
  KILL_ALL,
  PAUSE_LEADER,
  PAUSE_FOLLOWER,
  ISOLATE_LEADER,
  ISOLATE_FOLLOWER,
  DISCONNECT_LEADER,
  DEAFEN_LEADER,
  MUTE_LEADER,
  NARROW_LINKS,
  ISOLATE_SERVICE,
  DISCONNECT_SERVICE,
  PAUSE_SERVICE,
  KILL_SERVICE;

  private static final Limit NARROW = new Limit(32 * 1024, 0);

  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether it affects one of the user's containers. */
  boolean needsService() {
    return name().endsWith("_SERVICE");
  }

  /** Whether it affects members only if they have peers. */
  boolean needsPeers() {
    return !needsService()
        && !List.of(KILL_LEADER, KILL_ALL, PAUSE_LEADER, DISCONNECT_LEADER).contains(this);
  }

  /**
   * Chooses the targets.
   *
   * @param choice a random number, not negative, that picks the follower or the user's container
   */
  Injection resolve(Project project, List<String> services, int choice) {
    List<Container> all = project.members().stream().filter(Container::isRunning).toList();
    List<Container> target =
        switch (this) {
          case KILL_ALL, NARROW_LINKS -> all;
          case KILL_LEADER,
              PAUSE_LEADER,
              ISOLATE_LEADER,
              DISCONNECT_LEADER,
              DEAFEN_LEADER,
              MUTE_LEADER ->
              List.of(project.leader());
          case KILL_FOLLOWER, PAUSE_FOLLOWER, ISOLATE_FOLLOWER -> {
            Container leader = project.leader();
            yield pick(all.stream().filter(member -> !member.equals(leader)).toList(), choice);
          }
          case ISOLATE_SERVICE, DISCONNECT_SERVICE, PAUSE_SERVICE, KILL_SERVICE ->
              pick(
                  project.service(services.get(choice % services.size())),
                  choice / services.size());
        };
    return switch (this) {
      case KILL_LEADER, KILL_FOLLOWER, KILL_ALL, KILL_SERVICE -> Injection.kill(project, target);
      case PAUSE_LEADER, PAUSE_FOLLOWER, PAUSE_SERVICE -> Injection.pause(project, target);
      case ISOLATE_LEADER, ISOLATE_FOLLOWER, ISOLATE_SERVICE -> Injection.isolate(project, target);
      case DISCONNECT_LEADER, DISCONNECT_SERVICE -> Injection.disconnect(project, target);
      case DEAFEN_LEADER -> Injection.cut(project, project.membersExcept(target), target);
      case MUTE_LEADER -> Injection.cut(project, target, project.membersExcept(target));
      case NARROW_LINKS -> Injection.slow(project, target.stream().map(List::of).toList(), NARROW);
    };
  }

  private static List<Container> pick(List<Container> candidates, int choice) {
    if (candidates.isEmpty()) {
      throw new IllegalArgumentException("no follower is running");
    }
    return List.of(candidates.get(choice % candidates.size()));
  }
}
