package dev.keelson.embedded;

import java.util.List;

/**
 * The members of a cluster, in this JVM or in a child process. The signatures use no server types,
 * because Java 17 cannot load them, and only serializable ones. Implementations are thread-safe.
 */
interface Members {
  int NO_LEADER = -1;

  List<String> endpoints();

  /** Returns the client's CA, certificate and key files, or an empty list without TLS. */
  List<String> clientFiles();

  /** Does nothing if the member is running. */
  void start(int member);

  void stop(int member);

  void kill(int member);

  void pause(int member);

  void resume(int member);

  boolean isUp(int member);

  /** Asks the member to start an election, and returns whether it did. */
  boolean campaign(int member);

  /** Returns the member that a majority follows, or {@link #NO_LEADER}. */
  int leader();

  /** Returns whether every running member that is not paused has caught up with a leader. */
  boolean allServe();

  /** Describes the Raft status of each member for error messages. */
  String status();

  void cut(int from, int to);

  void heal();

  long lostMessages();

  void close();
}
