package dev.keelson.embedded;

import dev.keelson.faults.ClientLink;
import dev.keelson.faults.ClientLinks;
import dev.keelson.faults.TestCluster;
import java.nio.file.Path;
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
 * <p>You can stop, kill, pause and partition individual members, and cut off a client. A restarted
 * member keeps its data. Members are numbered from 0.
 *
 * <pre>{@code
 * try (var cluster = EmbeddedCluster.start(3);
 *     var client = KeelsonClient.builder().endpoints(cluster.endpoints()).build()) {
 *   cluster.kill(cluster.awaitLeader());
 *   client.kv().put("greeting", "still here");
 * }
 * }</pre>
 */
public final class EmbeddedCluster implements TestCluster, AutoCloseable {
  private static final long LOOK_NANOS = 2_000_000;

  private final Members members;
  private final ClientLinks clientLinks = new ClientLinks();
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

  @Override
  public List<String> endpoints() {
    return endpoints;
  }

  /** Returns the certificate files that clients need, or an empty optional if TLS is disabled. */
  public Optional<ClientCertificate> clientCertificate() {
    return clientFiles.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ClientCertificate(clientFiles.get(0), clientFiles.get(1), clientFiles.get(2)));
  }

  @Override
  public boolean isUp(int member) {
    return members.isUp(member);
  }

  @Override
  public OptionalInt leader() {
    int leader = members.leader();
    return leader == Members.NO_LEADER ? OptionalInt.empty() : OptionalInt.of(leader);
  }

  /**
   * Waits until a majority follows one leader, and returns that leader's number.
   *
   * @throws EmbeddedException if the timeout expires or the thread is interrupted
   */
  @Override
  public int awaitLeader() {
    await("leader", () -> leader().isPresent());
    return leader().orElseGet(this::awaitLeader);
  }

  /**
   * Waits until every running member that is not paused knows the leader and all other members.
   *
   * @throws EmbeddedException if the timeout expires or the thread is interrupted
   */
  @Override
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

  @Override
  public void stop(int member) {
    members.stop(member);
  }

  @Override
  public void kill(int member) {
    members.kill(member);
  }

  @Override
  public void restart(int member) {
    members.start(member);
  }

  @Override
  public void restore() {
    heal();
    forEachMember(members::resume);
    forEachMember(members::start);
    awaitServing();
  }

  @Override
  public void pause(int member) {
    members.pause(member);
  }

  @Override
  public void resume(int member) {
    members.resume(member);
  }

  /** Drops all messages from one member to another, in that direction only. */
  @Override
  public void cut(int from, int to) {
    members.cut(from, to);
  }

  @Override
  public void heal() {
    clientLinks.heal();
    members.heal();
  }

  @Override
  public ClientLink newClientLink() {
    return clientLinks.open(endpoints);
  }

  @Override
  public long lostMessages() {
    return members.lostMessages();
  }

  /** Stops all members immediately. In-memory data is discarded. */
  @Override
  public void close() {
    clientLinks.close();
    members.close();
  }
}
