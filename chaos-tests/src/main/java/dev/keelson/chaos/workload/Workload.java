package dev.keelson.chaos.workload;

import dev.keelson.chaos.checkers.Checker;
import java.util.List;

/** The operations of a scenario's clients, and the checkers for them beside the general ones. */
public interface Workload {
  String name();

  /** Called before all steps, and repeated until it returns true. */
  default boolean prepare(Session session) {
    return true;
  }

  /** Whether it needs real ports and real time, which a simulation does not have. */
  default boolean needsNetwork() {
    return false;
  }

  /** Starts programs that run in the background while the clients work. */
  default Services startServices(Cluster cluster, long seed) {
    return () -> {};
  }

  /** The background programs of one run. */
  interface Services extends AutoCloseable {
    @Override
    void close();
  }

  /** Whether the services have finished their work. Repeated after the last step until true. */
  default boolean isSettled(Session session) {
    return true;
  }

  /** One operation of a client, in as many calls as it needs. Called by many threads. */
  void step(Session session);

  /** Reads at the end, through this member, all that the checkers need. */
  default void readAll(Session session, int member) {}

  default List<Checker> checkers() {
    return List.of();
  }
}
