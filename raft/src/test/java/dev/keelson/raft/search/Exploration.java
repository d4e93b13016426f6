package dev.keelson.raft.search;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Explores all states that three members can reach within a scope, breadth first, so that a
 * violation is found with a shortest schedule.
 *
 * <p>A state consists of the state of each member, which includes the messages on its outgoing
 * links. Such a message may arrive at any time, repeatedly, or never.
 */
public final class Exploration<M, E, V> {
  public static final int MEMBERS = 3;
  private static final int BITS = 21;
  static final int MAX_MEMBER_STATE = (1 << BITS) - 1;

  private final Model<M, E, V> model;
  private final Events<E> events = new Events<>();
  private final List<MemberStates<M, E, V>> members = new ArrayList<>();
  private final StateTable states = new StateTable();

  private Exploration(Model<M, E, V> model) {
    this.model = model;
    for (int id = 1; id <= MEMBERS; id++) {
      members.add(new MemberStates<>(id, model, events));
    }
  }

  /**
   * Visits every state, and returns their number.
   *
   * @throws Broken with the schedule, one event per line, followed by the violated property
   */
  public static int run(Model<?, ?, ?> model) {
    return new Exploration<>(model).visitAll();
  }

  private int visitAll() {
    states.add(0, 0);
    for (int at = 0; at < states.size(); at++) {
      long state = states.get(at);
      var views = views(state);
      var allowed = model.allowed(views);
      var shared = events.numbers(model.sharedEvents(views));
      for (int i = 0; i < MEMBERS && mayMove(state, i); i++) {
        follow(at, i, members.get(i).ownEvents(stateOf(state, i)), allowed);
        follow(at, i, shared, allowed);
        for (int sender = 0; sender < MEMBERS; sender++) {
          follow(at, i, members.get(sender).arrivals(stateOf(state, sender), i), allowed);
        }
      }
    }
    return states.size();
  }

  private static int stateOf(long state, int member) {
    return (int) (state >>> (BITS * member)) & MAX_MEMBER_STATE;
  }

  private List<V> views(long state) {
    var views = new ArrayList<V>(MEMBERS);
    for (int i = 0; i < MEMBERS; i++) {
      views.add(members.get(i).view(stateOf(state, i)));
    }
    return views;
  }

  /** Among symmetric members, the first one with an event is called 1, and the next 2. */
  private boolean mayMove(long state, int member) {
    return member == 0 || !model.isSymmetric() || stateOf(state, member - 1) != 0;
  }

  private void follow(int at, int member, int[] candidates, Predicate<E> allowed) {
    long state = states.get(at);
    int before = stateOf(state, member);
    for (int event : candidates) {
      if (!allowed.test(events.get(event))) {
        continue;
      }
      try {
        int after = members.get(member).after(before, event);
        long next = state ^ ((long) (before ^ after) << (BITS * member));
        if (next != state && states.add(next, at)) {
          model.check(views(next));
        }
      } catch (Broken e) {
        var lines = scheduleTo(at);
        lines.add(model.describe(member + 1, events.get(event)));
        lines.add(e.getMessage());
        throw new Broken(String.join("\n", lines));
      }
    }
  }

  private List<String> scheduleTo(int at) {
    var lines = new ArrayList<String>();
    for (int each = at; each != 0; each = states.before(each)) {
      lines.addFirst(step(states.get(states.before(each)), states.get(each)));
    }
    return lines;
  }

  /** Describes the event that leads from one state to the next. */
  private String step(long before, long after) {
    int member = 0;
    while (stateOf(before, member) == stateOf(after, member)) {
      member++;
    }
    int event = members.get(member).eventBetween(stateOf(before, member), stateOf(after, member));
    return model.describe(member + 1, events.get(event));
  }
}
