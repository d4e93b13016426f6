package dev.keelson.embedded;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * A Keelson cluster that runs in this JVM. The members run the production server code on loopback
 * ports, and store their data in memory or in a directory. This class is thread-safe.
 *
 * <p>The server needs Java 21. On Java 17 to 20, the members run in a child process of a newer JDK,
 * which is found automatically or through the environment variable {@code KEELSON_JAVA_HOME}.
 *
 * <p>You can stop, kill, pause and partition individual members. A restarted member keeps its data.
 * Members are numbered from 0.
 *
 * <pre>{@code
 * try (var cluster = EmbeddedCluster.start(3);
 *     var client = KeelsonClient.builder().endpoints(cluster.endpoints()).build()) {
 *   cluster.kill(cluster.awaitLeader());
 *   client.kv().put("greeting", "still here");
 * }
 * }</pre>
 */
public final class EmbeddedCluster implements AutoCloseable {
  private static final long LOOK_NANOS = 2_000_000;

  private final Members members;
  private final List<String> endpoints;
  private final List<Path> clientFiles;
  private final long patienceNanos;

  private EmbeddedCluster(Members members, long patienceNanos) {
    this.members = members;
    this.endpoints = members.endpoints();
    this.clientFiles = members.clientFiles().stream().map(Path::of).toList();
    this.patienceNanos = patienceNanos;
  }

  /** Starts all members, makes the first one leader, and waits until all serve. */
  static EmbeddedCluster start(Members members, long patienceNanos) {
    try {
      var cluster = new EmbeddedCluster(members, patienceNanos);
      cluster.forEachMember(members::start);
      cluster.await("leader", () -> members.campaign(0) || cluster.leader().isPresent());
      cluster.awaitServing();
      return cluster;
    } catch (RuntimeException e) {
      members.close();
      throw e;
    }
  }

  /**
   * Starts an in-memory cluster with the given number of members, and waits until it serves
   * requests.
   */
  public static EmbeddedCluster start(int members) {
    return builder().members(members).start();
  }

  /** Returns a builder, which by default creates an in-memory cluster with one member. */
  public static EmbeddedClusterBuilder builder() {
    return new EmbeddedClusterBuilder();
  }

  private void forEachMember(IntConsumer action) {
    IntStream.range(0, size()).forEach(action);
  }

  /**
   * Returns the client endpoints of all members, whether or not they are running, in member order.
   * Each endpoint is {@code host:port}, or an {@code https} URL if TLS is enabled.
   */
  public List<String> endpoints() {
    return endpoints;
  }

  public String endpoint(int member) {
    return endpoints.get(member);
  }

  /** Returns the certificate files that clients need, or an empty optional if TLS is disabled. */
  public Optional<ClientCertificate> clientCertificate() {
    return clientFiles.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ClientCertificate(clientFiles.get(0), clientFiles.get(1), clientFiles.get(2)));
  }

  public int size() {
    return endpoints.size();
  }

  /** Returns whether the member is running. A paused member counts as running. */
  public boolean isUp(int member) {
    return members.isUp(member);
  }

  /**
   * Returns the number of the leader that a majority follows, or an empty optional if there is
   * none. Only running members that are not paused are considered.
   */
  public OptionalInt leader() {
    int leader = members.leader();
    return leader == Members.NO_LEADER ? OptionalInt.empty() : OptionalInt.of(leader);
  }

  /**
   * Waits until a majority follows one leader, and returns that leader's number.
   *
   * @throws EmbeddedException if the timeout expires or the thread is interrupted
   */
  public int awaitLeader() {
    await("leader", () -> leader().isPresent());
    return leader().orElseGet(this::awaitLeader);
  }

  /**
   * Waits until every running member that is not paused knows the leader and all other members.
   *
   * @throws EmbeddedException if the timeout expires or the thread is interrupted
   */
  public void awaitServing() {
    await("ready cluster", () -> leader().isPresent() && members.allServe());
  }

  private void await(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + patienceNanos;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new EmbeddedException(
            "timed out waiting for a %s; member status: %s".formatted(what, members.status()));
      }
      if (Thread.interrupted()) {
        Thread.currentThread().interrupt();
        throw new EmbeddedException("interrupted while waiting for a " + what);
      }
      LockSupport.parkNanos(this, LOOK_NANOS);
    }
  }

  /** Shuts a member down gracefully. A leader transfers its leadership first. */
  public void stop(int member) {
    members.stop(member);
  }

  /**
   * Stops a member abruptly, without transferring leadership or completing calls. This simulates a
   * process crash, not a power failure, so everything that the member wrote to its disk is kept.
   */
  public void kill(int member) {
    members.kill(member);
  }

  /** Restarts a stopped or killed member with its previous data and ports. */
  public void restart(int member) {
    members.start(member);
  }

  /**
   * Heals all partitions, resumes paused members, restarts stopped members, and waits until all
   * members serve requests.
   */
  public void restore() {
    heal();
    forEachMember(members::resume);
    forEachMember(members::start);
    awaitServing();
  }

  /**
   * Suspends all threads of a member and keeps its connections open, like SIGSTOP. The member's
   * clock keeps running.
   */
  public void pause(int member) {
    members.pause(member);
  }

  public void resume(int member) {
    members.resume(member);
  }

  /** Drops all messages from one member to another, in that direction only. */
  public void cut(int from, int to) {
    members.cut(from, to);
  }

  /** Partitions a member from all other members, in both directions. Clients can still reach it. */
  public void isolate(int member) {
    partition(List.of(member));
  }

  /** Partitions the given members from the remaining members, in both directions. */
  public void partition(Collection<Integer> side) {
    for (int one = 0; one < size(); one++) {
      for (int other = 0; other < size(); other++) {
        if (side.contains(one) != side.contains(other)) {
          cut(one, other);
        }
      }
    }
  }

  /** Heals all partitions and cut links. */
  public void heal() {
    members.heal();
  }

  /**
   * Returns the number of messages dropped by partitions and cut links. A test can use it to verify
   * that a partition had an effect.
   */
  public long lostMessages() {
    return members.lostMessages();
  }

  /** Stops all members immediately. In-memory data is discarded. */
  @Override
  public void close() {
    members.close();
  }
}
