package dev.keelson.examples.kubernetes;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** What happens to the store under a control plane. Each ends with all members started. */
enum StoreFault {
  LEADER_KILLED("the leader is killed"),
  LEADER_RESTARTED("the leader is stopped and started"),
  FOLLOWERS_RESTARTED("both followers restart, one after the other"),
  LEADER_PAUSED("the leader is paused for 3 s"),
  TWO_KILLED("two members are killed for 3 s");

  private static final int FAULT_SECONDS = 3;

  private final String title;

  StoreFault(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /** Waits until all members serve. */
  interface Recovery {
    void await() throws Exception;
  }

  void inflict(StoreProcesses store, int leader, Recovery recovery) throws Exception {
    int follower = (leader + 1) % StoreProcesses.COUNT;
    switch (this) {
      case LEADER_KILLED -> kill(store, leader);
      case LEADER_RESTARTED -> restart(store, leader);
      case FOLLOWERS_RESTARTED -> {
        restart(store, follower);
        recovery.await();
        restart(store, (follower + 1) % StoreProcesses.COUNT);
      }
      case LEADER_PAUSED -> {
        store.signal(leader, "STOP");
        TimeUnit.SECONDS.sleep(FAULT_SECONDS);
        store.signal(leader, "CONT");
      }
      case TWO_KILLED -> kill(store, leader, follower);
    }
  }

  private static void kill(StoreProcesses store, int... members)
      throws IOException, InterruptedException {
    for (int member : members) {
      store.end(member, "KILL");
    }
    TimeUnit.SECONDS.sleep(FAULT_SECONDS);
    for (int member : members) {
      store.start(member);
    }
  }

  private static void restart(StoreProcesses store, int member)
      throws IOException, InterruptedException {
    store.end(member, "TERM");
    store.start(member);
  }
}
