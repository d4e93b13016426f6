package dev.keelson.raft.exhaustive;

import dev.keelson.raft.LogPosition;
import dev.keelson.raft.RaftStatus;
import java.util.List;

/**
 * The state of one member between two events, whatever the others do. Two paths to the same state
 * lead to one moment.
 */
record Moment(RaftStatus status, List<LogPosition> log, Chronicle chronicle) {

  boolean holds(LogPosition position) {
    int index = (int) position.index();
    return index <= log.size() && log.get(index - 1).term() == position.term();
  }

  LogPosition last() {
    return log.isEmpty() ? LogPosition.ZERO : log.getLast();
  }
}
