package dev.keelson.cli.up;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The console's view of the cluster: turns answers of members into lines about what has changed.
 * Pure. Not thread-safe.
 */
final class ClusterView {
  /** Changes are reported once they were seen in this many rounds. */
  private static final int ROUNDS_BEFORE_NEWS = 2;

  private static final class Seen {
    private int silentRounds;
    private boolean up;
    private boolean down;
  }

  private final Map<String, Seen> members = new TreeMap<>();
  private final Map<Long, String> names = new HashMap<>();
  private long term;
  private long leaderId;
  private int leaderlessRounds;

  ClusterView(List<String> names) {
    names.forEach(name -> members.put(name, new Seen()));
  }

  /** The lines for one round, from the answer of each running member. */
  List<String> observe(Map<String, Optional<MemberStatus>> answers) {
    var lines = new ArrayList<String>();
    new TreeMap<>(answers)
        .forEach(
            (name, answer) -> {
              answer.ifPresent(status -> names.put(status.memberId(), name));
              lineFor(name, answer.isPresent()).ifPresent(lines::add);
            });
    leadership(answers).ifPresent(lines::add);
    return lines;
  }

  private Optional<String> lineFor(String name, boolean answered) {
    Seen seen = seen(name);
    if (!answered) {
      seen.silentRounds++;
      boolean news = seen.up && !seen.down && seen.silentRounds == ROUNDS_BEFORE_NEWS;
      return news ? Optional.of(name + " is not responding") : Optional.empty();
    }
    boolean wasSilent = seen.up && seen.silentRounds >= ROUNDS_BEFORE_NEWS;
    boolean wasDown = seen.down;
    seen.silentRounds = 0;
    seen.up = true;
    seen.down = false;
    if (wasDown) {
      return Optional.of(name + " has restarted");
    }
    return wasSilent ? Optional.of(name + " is responding again") : Optional.empty();
  }

  private Optional<String> leadership(Map<String, Optional<MemberStatus>> answers) {
    var leader =
        answers.values().stream()
            .flatMap(Optional::stream)
            .filter(status -> status.leaderId() != 0)
            .max((left, right) -> Long.compareUnsigned(left.term(), right.term()));
    if (leader.isEmpty()) {
      leaderlessRounds++;
      boolean news = term != 0 && leaderlessRounds == ROUNDS_BEFORE_NEWS;
      return news
          ? Optional.of("no leader: writes are blocked until one is elected")
          : Optional.empty();
    }
    boolean wasLeaderless = leaderlessRounds >= ROUNDS_BEFORE_NEWS;
    leaderlessRounds = 0;
    var found = leader.get();
    boolean newer = Long.compareUnsigned(found.term(), term) > 0;
    boolean changed = newer || (wasLeaderless && found.term() == term);
    if (!changed) {
      return Optional.empty();
    }
    term = found.term();
    leaderId = found.leaderId();
    return Optional.of(leaderName() + " is the leader in term " + Long.toUnsignedString(term));
  }

  /** This member's process has ended: its silence is not reported, its next answer is. */
  void down(String name) {
    Seen seen = seen(name);
    seen.down = seen.up || seen.down;
    seen.silentRounds = 0;
  }

  /** The leader's name; its id if it never answered; empty before the first election. */
  String leaderName() {
    return leaderId == 0
        ? ""
        : names.getOrDefault(leaderId, "member " + Long.toHexString(leaderId));
  }

  private Seen seen(String name) {
    return members.computeIfAbsent(name, _ -> new Seen());
  }
}
