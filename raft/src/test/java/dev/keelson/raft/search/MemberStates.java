package dev.keelson.raft.search;

import dev.keelson.raft.InvariantViolation;
import java.nio.IntBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Numbers the states of one member, and remembers the events between them. A member cannot be
 * copied, so it runs again from its start to find the effect of an event. That happens once for
 * each state and event, in however many states of the group they occur.
 */
final class MemberStates<M, E, V> {
  private final long id;
  private final Model<M, E, V> model;
  private final Events<E> events;
  private final Map<IntBuffer, Integer> numbers = new HashMap<>();
  private final List<State> states = new ArrayList<>();

  private final class State {
    // How the state was first reached.
    final int predecessor;
    final int cause;

    final V view;
    final int[] own;
    final int[][] arrivals = new int[Exploration.MEMBERS][];

    /** Pairs of an event and the state after it. */
    int[] successors = new int[0];

    State(M member, int predecessor, int cause) {
      this.predecessor = predecessor;
      this.cause = cause;
      this.view = model.view(member);
      this.own = events.numbers(model.ownEvents(member));
      Arrays.setAll(arrivals, to -> events.numbers(model.arrivals(member, to + 1)));
    }
  }

  MemberStates(long id, Model<M, E, V> model, Events<E> events) {
    this.id = id;
    this.model = model;
    this.events = events;
    number(model.start(id), 0, 0);
  }

  V view(int state) {
    return states.get(state).view;
  }

  int[] ownEvents(int state) {
    return states.get(state).own;
  }

  /** The events in which a message reaches the member with this index. */
  int[] arrivals(int state, int receiver) {
    return states.get(state).arrivals[receiver];
  }

  /** The number of the state after the event. */
  int after(int state, int event) {
    var known = states.get(state).successors;
    for (int i = 0; i < known.length; i += 2) {
      if (known[i] == event) {
        return known[i + 1];
      }
    }
    int next = number(replay(state, event), state, event);
    var more = Arrays.copyOf(known, known.length + 2);
    more[known.length] = event;
    more[known.length + 1] = next;
    states.get(state).successors = more;
    return next;
  }

  /** An event that leads from one state to the other. */
  int eventBetween(int before, int after) {
    var known = states.get(before).successors;
    for (int i = 0; i < known.length; i += 2) {
      if (known[i + 1] == after) {
        return known[i];
      }
    }
    throw new IllegalArgumentException(before + " does not lead to " + after);
  }

  private M replay(int state, int event) {
    var path = new ArrayDeque<E>();
    path.addFirst(events.get(event));
    for (int at = state; at != 0; at = states.get(at).predecessor) {
      path.addFirst(events.get(states.get(at).cause));
    }
    var member = model.start(id);
    try {
      for (var each : path) {
        member = model.after(member, each);
      }
    } catch (InvariantViolation | IllegalArgumentException e) {
      throw new Broken(id + " fails: " + e.getMessage());
    }
    return member;
  }

  private int number(M member, int predecessor, int cause) {
    var known = numbers.putIfAbsent(model.fingerprint(member), states.size());
    if (known != null) {
      return known;
    }
    if (states.size() > Exploration.MAX_MEMBER_STATE) {
      throw new IllegalStateException("member " + id + " has too many states");
    }
    states.add(new State(member, predecessor, cause));
    return states.size() - 1;
  }
}
