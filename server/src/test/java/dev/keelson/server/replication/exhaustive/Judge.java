package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.search.Broken;
import java.util.Collections;
import java.util.List;

/**
 * Checks the invariants of docs/internals/rules.md that concern several members. The store, the
 * clients and the history of each member check the others.
 */
final class Judge {
  private Judge() {}

  static void check(List<View> members) {
    var applied = longestApplied(members);
    var last = applied.getLast().position();
    for (var one : members) {
      var own = one.history().applied();
      Broken.unless(
          own.equals(applied.subList(0, own.size())), "I5: members apply different entries");
      Broken.unless(
          one.leads() <= last.term() || holds(one.log(), last),
          "I7: %d leads a later term without the applied entry %s",
          one.id(),
          last);
      checkRefusals(one, applied);
      for (var other : members) {
        Broken.unless(
            one.id() >= other.id()
                || Collections.disjoint(one.history().termsLed, other.history().termsLed),
            "I1: %d and %d have led the same term",
            one.id(),
            other.id());
      }
    }
    var configuration = StoreContent.configurationAfter(applied);
    checkCopies(members, configuration.voters(), last);
    if (configuration.isJoint()) {
      checkCopies(members, configuration.outgoing(), last);
    }
  }

  static List<Entry> longestApplied(List<View> members) {
    List<Entry> longest = List.of();
    for (var member : members) {
      if (member.history().applied().size() > longest.size()) {
        longest = member.history().applied();
      }
    }
    return longest;
  }

  /**
   * An entry before the start of the log is in the flushed store, or in any that may replace it.
   */
  static boolean holds(LogReader log, LogPosition position) {
    long index = position.index();
    return index < log.firstIndex() - 1
        || (index <= log.lastIndex() && log.termAt(index) == position.term());
  }

  private static void checkRefusals(View member, List<Entry> applied) {
    for (long requestId : member.history().refusedPuts) {
      for (var entry : applied) {
        Broken.unless(
            entry.type() != EntryType.COMMAND || Clients.requestId(entry.payload()) != requestId,
            "ER-class: a refused put is applied at %s",
            entry.position());
      }
    }
  }

  private static void checkCopies(List<View> members, List<Long> voters, LogPosition position) {
    int copies = 0;
    for (long voter : voters) {
      copies += holds(members.get((int) voter - 1).synced(), position) ? 1 : 0;
    }
    Broken.unless(
        2 * copies > voters.size(),
        "I6: %s is applied, but synced on only %d of the voters %s",
        position,
        copies,
        voters);
  }
}
