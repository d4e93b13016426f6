package dev.keelson.server.observability.overview;

import dev.keelson.api.console.Event;
import dev.keelson.api.console.Finding.Level;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.observability.metrics.MetricSources;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The recent events of a member, found by comparing its state once a second. Confined to one
 * thread.
 */
final class EventLog {
  private static final int MAX_EVENTS = 50;

  private final MetricSources sources;
  private final ArrayDeque<Event> events = new ArrayDeque<>();
  private Map<Condition, String> conditions = Map.of();
  private List<Member> members;
  private long leader;
  private long term;
  private long leaderSinceMillis;

  /** Something that lasts. */
  private enum Kind {
    CONNECTED("Connected to ", Level.NOTE, "Lost the connection to ", Level.WARNING),
    ALARM("Alarm raised: ", Level.ACT_NOW, "Alarm cleared: ", Level.NOTE),
    STALL("Thread stalled: ", Level.ACT_NOW, "Thread resumed: ", Level.NOTE),
    SHEDDING("Shedding clients", Level.ACT_NOW, "Serving clients again", Level.NOTE),
    BACKUPS("Backups are failing", Level.WARNING, "Backups have recovered", Level.NOTE);

    private final String begins;
    private final Level beginLevel;
    private final String ends;
    private final Level endLevel;

    Kind(String begins, Level beginLevel, String ends, Level endLevel) {
      this.begins = begins;
      this.beginLevel = beginLevel;
      this.ends = ends;
      this.endLevel = endLevel;
    }
  }

  private record Condition(Kind kind, Object subject) {}

  EventLog(MetricSources sources, long startedMillis) {
    this.sources = sources;
    this.members = sources.store().members().table().members();
    add(startedMillis, Level.NOTE, "Started");
  }

  /** The newest first. */
  List<Event> events() {
    return List.copyOf(events);
  }

  long leaderSinceMillis() {
    return leaderSinceMillis;
  }

  void sample(long nowMillis) {
    var table = sources.store().members().table();
    compareMembers(table.members(), nowMillis);
    var present = conditions(table);
    conditions.forEach(
        (condition, name) -> {
          if (!present.containsKey(condition)) {
            add(nowMillis, condition.kind.endLevel, condition.kind.ends + name);
          }
        });
    present.forEach(
        (condition, name) -> {
          if (!conditions.containsKey(condition)) {
            add(nowMillis, condition.kind.beginLevel, condition.kind.begins + name);
          }
        });
    conditions = present;
    compareLeader(sources.stages().inbox().status(), table, nowMillis);
  }

  private Map<Condition, String> conditions(MemberTable table) {
    var found = new LinkedHashMap<Condition, String>();
    for (var peer : sources.peers().get()) {
      if (peer.connected()) {
        found.put(new Condition(Kind.CONNECTED, peer.peer()), nameOf(peer.peer(), table));
      }
    }
    for (var alarm : sources.store().alarms().raised()) {
      found.put(new Condition(Kind.ALARM, alarm), alarm.getAlarm().name());
    }
    for (var stall : sources.stalls().get()) {
      found.put(new Condition(Kind.STALL, stall.worker()), stall.worker());
    }
    if (sources.stages().inbox().isShedding()) {
      found.put(new Condition(Kind.SHEDDING, ""), "");
    }
    if (sources.backups().filter(backups -> backups.failingSinceEpochSeconds() > 0).isPresent()) {
      found.put(new Condition(Kind.BACKUPS, ""), "");
    }
    return found;
  }

  private void compareMembers(List<Member> present, long nowMillis) {
    for (var member : present) {
      var before = members.stream().filter(known -> known.id() == member.id()).findFirst();
      if (before.isEmpty()) {
        add(nowMillis, Level.NOTE, "Member " + member.nameOrId() + " was added");
      } else if (before.get().learner() && !member.learner()) {
        add(nowMillis, Level.NOTE, "Member " + member.nameOrId() + " became a voter");
      }
    }
    for (var member : members) {
      if (present.stream().noneMatch(known -> known.id() == member.id())) {
        add(nowMillis, Level.NOTE, "Member " + member.nameOrId() + " was removed");
      }
    }
    members = present;
  }

  private void compareLeader(RaftStatus status, MemberTable table, long nowMillis) {
    if (status.hasLeader() && (status.leaderId() != leader || status.term() != term)) {
      leaderSinceMillis = nowMillis;
      String role =
          status.isLeader() ? "Elected leader" : "Following " + nameOf(status.leaderId(), table);
      add(nowMillis, Level.NOTE, role + " in term " + status.term());
    } else if (!status.hasLeader() && leader != 0) {
      leaderSinceMillis = 0;
      add(nowMillis, Level.WARNING, "Lost the leader");
    }
    leader = status.leaderId();
    term = status.term();
  }

  private static String nameOf(long id, MemberTable table) {
    return table.find(id).map(Member::nameOrId).orElseGet(() -> Long.toHexString(id));
  }

  private void add(long millis, Level level, String text) {
    events.addFirst(Event.newBuilder().setTimeMillis(millis).setLevel(level).setText(text).build());
    if (events.size() > MAX_EVENTS) {
      events.removeLast();
    }
  }
}
