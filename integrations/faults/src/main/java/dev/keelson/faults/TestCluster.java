package dev.keelson.faults;

import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;

/**
 * A cluster into which a test can inject faults. Members are numbered from 0, in the order of
 * {@link #endpoints}. Only Keelson implements this interface, and releases may add methods to it.
 */
public interface TestCluster {
  /**
   * Returns the client endpoints of all members, whether or not they are running, in member order.
   * Each endpoint is {@code host:port}, or an {@code https} URL if TLS is enabled.
   */
  List<String> endpoints();

  default String endpoint(int member) {
    return endpoints().get(member);
  }

  default int size() {
    return endpoints().size();
  }

  /** Returns whether the member is running. A paused member counts as running. */
  boolean isUp(int member);

  /**
   * Returns the number of the leader that a majority follows, or an empty optional if there is
   * none. Only running members that are not paused are considered.
   */
  OptionalInt leader();

  /** Waits until a majority follows one leader, and returns that leader's number. */
  int awaitLeader();

  /** Waits until every running member that is not paused serves requests. */
  void awaitServing();

  /** Shuts a member down gracefully. A leader transfers its leadership first. */
  void stop(int member);

  /**
   * Stops a member abruptly, without transferring leadership or completing calls. This simulates a
   * process crash, not a power failure, so everything that the member wrote to its disk is kept.
   */
  void kill(int member);

  /**
   * Restarts a stopped or killed member with its previous data. An embedded member keeps its
   * endpoint, but a container gets a new one. The endpoints of client links never change.
   */
  void restart(int member);

  /**
   * Suspends all threads of a member and keeps its connections open, like SIGSTOP. The member's
   * clock keeps running.
   */
  void pause(int member);

  void resume(int member);

  /** Drops all messages from one member to another. */
  void cut(int from, int to);

  /** Partitions a member from all other members, in both directions. Clients can still reach it. */
  default void isolate(int member) {
    partition(List.of(member));
  }

  /** Partitions the given members from the remaining members, in both directions. */
  default void partition(Collection<Integer> side) {
    for (int one = 0; one < size(); one++) {
      for (int other = 0; other < size(); other++) {
        if (side.contains(one) != side.contains(other)) {
          cut(one, other);
        }
      }
    }
  }

  /** Opens separate endpoints for a client, so that you can cut off only that client. */
  ClientLink newClientLink();

  /** Heals all partitions, cut links and client links. */
  void heal();

  /**
   * Heals all partitions and links, resumes paused members, restarts stopped members, and waits
   * until all members serve requests.
   */
  void restore();

  /**
   * Returns the number of messages between members that partitions and cut links have dropped. A
   * test can use it to verify that a partition had an effect.
   */
  long lostMessages();
}
