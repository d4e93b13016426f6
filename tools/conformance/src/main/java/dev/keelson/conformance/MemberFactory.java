package dev.keelson.conformance;

import java.util.List;

/** Starts members for the cases that need an unused store. */
public interface MemberFactory {
  /** Starts no members: cases that need one are skipped. */
  MemberFactory NONE =
      flags -> {
        throw new IllegalStateException("this environment cannot start members");
      };

  /**
   * Starts a cluster of one member with an empty store and these additional flags; returns when it
   * serves.
   */
  LiveMember start(List<String> flags);

  /** A member for one case alone. Closing it stops it and deletes its data. */
  interface LiveMember extends AutoCloseable {
    /** Its client endpoint, {@code host:port}. */
    String endpoint();

    /** Restarts it with the same data and endpoint; returns when it serves. */
    void restart();

    /**
     * Adds a learner to its cluster and starts it. Returns the learner's endpoint, which may not
     * serve yet.
     */
    String addLearner();

    @Override
    void close();
  }
}
