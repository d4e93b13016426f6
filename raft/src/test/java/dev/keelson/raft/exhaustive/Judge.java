package dev.keelson.raft.exhaustive;

import dev.keelson.raft.LogPosition;
import dev.keelson.raft.search.Broken;
import java.util.List;

/**
 * Checks Raft's safety properties (figure 3) for any three moments that occur together. The numbers
 * are those of docs/internals/rules.md.
 */
final class Judge {
  private Judge() {}

  static void check(List<Moment> members) {
    for (var one : members) {
      for (var other : members) {
        if (one.status().id() < other.status().id()) {
          checkTerms(one, other);
          checkLogs(one, other);
          checkCommitted(one, other);
        }
      }
    }
    for (var one : members) {
      for (var committed : one.chronicle().committed()) {
        var position = committed.entry().position();
        checkCopies(members, position);
        for (var other : members) {
          checkLeader(other, position, committed.inTerm());
          checkCandidate(members, other, position);
        }
      }
    }
  }

  private static void checkTerms(Moment one, Moment other) {
    for (long term : one.chronicle().termsLed()) {
      Broken.unless(
          !other.chronicle().termsLed().contains(term),
          "I1 election safety: %d and %d have both led term %d",
          one.status().id(),
          other.status().id(),
          term);
    }
  }

  /** Two logs are equal up to the last position that they share. */
  private static void checkLogs(Moment one, Moment other) {
    int shared = Math.min(one.log().size(), other.log().size());
    while (shared > 0 && !one.log().get(shared - 1).equals(other.log().get(shared - 1))) {
      shared--;
    }
    Broken.unless(
        one.log().subList(0, shared).equals(other.log().subList(0, shared)),
        "I3 log matching: %d has %s, %d has %s",
        one.status().id(),
        one.log(),
        other.status().id(),
        other.log());
  }

  private static void checkCommitted(Moment one, Moment other) {
    var ours = one.chronicle().committed();
    var theirs = other.chronicle().committed();
    for (int i = 0; i < Math.min(ours.size(), theirs.size()); i++) {
      Broken.unless(
          ours.get(i).entry().equals(theirs.get(i).entry()),
          "I5 committed prefix: %d has committed %s, %d %s",
          one.status().id(),
          ours.get(i).entry().position(),
          other.status().id(),
          theirs.get(i).entry().position());
    }
  }

  private static void checkCopies(List<Moment> members, LogPosition position) {
    int copies = 0;
    for (var member : members) {
      copies += member.holds(position) ? 1 : 0;
    }
    Broken.unless(
        2 * copies > members.size(),
        "I6 durability: %s is committed and on %d of %d disks",
        position,
        copies,
        members.size());
  }

  private static void checkLeader(Moment member, LogPosition position, long committedInTerm) {
    Broken.unless(
        !member.status().isLeader()
            || member.status().term() <= committedInTerm
            || member.holds(position),
        "I7 leader completeness: %d leads term %d without %s, which was committed in term %d",
        member.status().id(),
        member.status().term(),
        position,
        committedInTerm);
  }

  /**
   * Checks a candidate before it wins: a member without a committed entry must not be electable.
   */
  private static void checkCandidate(List<Moment> members, Moment candidate, LogPosition position) {
    if (candidate.holds(position)) {
      return;
    }
    int votes = 0;
    for (var voter : members) {
      votes += candidate.last().isAtLeastAsUpToDateAs(voter.last()) ? 1 : 0;
    }
    Broken.unless(
        2 * votes <= members.size(),
        "I7 leader completeness: %d can be elected without %s, which is committed",
        candidate.status().id(),
        position);
  }
}
