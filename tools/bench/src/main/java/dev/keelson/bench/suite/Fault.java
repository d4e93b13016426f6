package dev.keelson.bench.suite;

import java.util.stream.IntStream;

/** A temporary failure in a cluster of three members. */
public enum Fault {
  LEADER_KILLED("the leader is killed"),
  LEADER_RESTARTED("the leader is stopped and started"),
  FOLLOWERS_RESTARTED("both followers restart, one after the other"),
  LEADER_PAUSED("the leader is paused for 3 s"),
  TWO_KILLED("two members are killed for 3 s");

  private static final int FAULT_MILLIS = 3_000;

  private final String title;

  Fault(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }

  /** Causes the fault, repairs it, and returns the longest time without a write, in ms. */
  public double outageMillis(Members members, WriteProbe probe) throws SuiteException {
    long began = cause(members);
    members.awaitAll();
    return probe.outageMillisSince(began);
  }

  /** Causes the fault and starts its repair. Returns the {@link System#nanoTime} of its begin. */
  long cause(Members members) throws SuiteException {
    int leader = members.leader();
    int follower = (leader + 1) % 3;
    long began = System.nanoTime();
    switch (this) {
      case LEADER_KILLED -> kill(members, leader);
      case LEADER_RESTARTED -> restart(members, leader);
      case FOLLOWERS_RESTARTED -> restart(members, follower, (follower + 1) % 3);
      case LEADER_PAUSED -> {
        members.signal(leader, "STOP");
        Members.pause(FAULT_MILLIS);
        members.signal(leader, "CONT");
      }
      case TWO_KILLED -> kill(members, leader, follower);
    }
    return began;
  }

  private static void kill(Members members, int... numbers) throws SuiteException {
    IntStream.of(numbers).forEach(members::kill);
    Members.pause(FAULT_MILLIS);
    for (int number : numbers) {
      members.awaitExit(number);
      members.launch(number);
    }
  }

  static void restart(Members members, int... numbers) throws SuiteException {
    for (int number : numbers) {
      members.signal(number, "TERM");
      members.restart(number);
    }
  }
}
