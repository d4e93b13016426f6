package dev.keelson.chaos.harness;

import dev.keelson.chaos.history.Footprint;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.workload.Cluster;
import dev.keelson.chaos.workload.WireClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * A cluster whose members can be started and made to fail. Members are numbered from 0. Used by one
 * thread, except for the methods of {@link Cluster}.
 */
public interface Environment extends Cluster, AutoCloseable {
  /** Starts a member with its data; returns when its process exists. */
  void start(int member);

  /** Whether its process exists, running or paused. */
  boolean isRunning(int member);

  /** Ends it at once, as kill -9; returns when it has ended. */
  void kill(int member);

  /** Shuts it down in order; returns when it has ended. */
  void terminate(int member);

  /** Stops all its threads, as SIGSTOP does. */
  void pause(int member);

  boolean isPaused(int member);

  void resume(int member);

  /** The exit code of a member's last process, if known. */
  default OptionalInt exitCode(int member) {
    return OptionalInt.empty();
  }

  /** The resources that a member uses, if they can be measured. */
  default Optional<Footprint> footprint(int member) {
    return Optional.empty();
  }

  /**
   * How long the members' machine has kept processes waiting since its start, if it measures that.
   * Called by any thread.
   */
  default OptionalLong waitedNanos() {
    return OptionalLong.empty();
  }

  /** Why this kind of fault is not possible here; empty if it is. */
  Optional<String> lacks(FaultKind kind);

  default String peerUrl(int member) {
    throw new UnsupportedOperationException("this environment cannot replace members");
  }

  /**
   * Deletes the data of a member that does not run: the next process under its number is a new
   * member, which joins the cluster after it was added.
   *
   * @param cluster its members then, of which it is one
   */
  default void renew(int member, List<Integer> cluster) {
    throw new UnsupportedOperationException("this environment cannot replace members");
  }

  /** Deletes the data of a member that does not run, and nothing else. */
  default void wipe(int member) {
    throw new UnsupportedOperationException("this environment cannot wipe a member's data");
  }

  /** Starts a member as the only one of its cluster: all others are lost for good. */
  default void startAlone(int member) {
    throw new UnsupportedOperationException("this environment cannot replace members");
  }

  /** The member that reports itself as leader, if any. */
  default OptionalInt leader() {
    return IntStream.range(0, size()).filter(member -> knowsLeader(member, true)).findFirst();
  }

  /** Whether every member runs and knows a leader. */
  default boolean isWhole() {
    return IntStream.range(0, size()).allMatch(member -> knowsLeader(member, false));
  }

  /**
   * Whether a member answers and knows a leader.
   *
   * @param itself whether the member must be that leader
   */
  private boolean knowsLeader(int member, boolean itself) {
    if (!isRunning(member) || isPaused(member)) {
      return false;
    }
    try (var client = WireClient.to(this, member)) {
      return client.call(new Request.Status(), Duration.ofSeconds(2))
              instanceof Outcome.Ok(long id, _, Response.Status status)
          && status.leader() != 0
          && (!itself || status.leader() == id);
    }
  }

  Links links();

  /** The disks and clocks of the members, if {@link #lacks} allows faults of them. */
  default Machines machines() {
    throw new UnsupportedOperationException(
        "this environment supports only member and network faults");
  }

  /** The output of a member over all its restarts. */
  Path log(int member);

  /** Ends all members for good. */
  @Override
  void close();
}
