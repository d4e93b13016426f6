package dev.keelson.embedded;

import dev.keelson.raft.RaftStatus;
import dev.keelson.server.KeelsonServer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A Keelson cluster that runs in this JVM. The members run the production server code on loopback
 * ports, and store their data in memory or in a directory. This class is thread-safe.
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

  private final List<EmbeddedMember> members;
  private final Ports ports;
  private final List<String> endpoints;
  private final Links links;
  private final Optional<Certificates> certificates;
  private final long patienceNanos;

  EmbeddedCluster(
      List<EmbeddedMember> members,
      Ports ports,
      Links links,
      Optional<Certificates> certificates,
      long patienceNanos) {
    this.members = List.copyOf(members);
    this.ports = ports;
    String scheme = certificates.isPresent() ? "https://" : "";
    this.endpoints = ports.clients().stream().map(port -> scheme + port.endpoint()).toList();
    this.links = links;
    this.certificates = certificates;
    this.patienceNanos = patienceNanos;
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

  /** Starts all members, makes the first one leader, and waits until all serve. */
  void begin() {
    members.forEach(EmbeddedMember::start);
    var first = members.getFirst().server().orElseThrow();
    await("leader", () -> first.stand() || leader().isPresent(), () -> true);
    awaitServing();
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
    return certificates.map(Certificates::client);
  }

  public int size() {
    return members.size();
  }

  /** Returns whether the member is running. A paused member counts as running. */
  public boolean isUp(int member) {
    return members.get(member).isUp();
  }

  /**
   * Returns the number of the leader that a majority follows, or an empty optional if there is
   * none. Only running members that are not paused are considered.
   */
  public OptionalInt leader() {
    return IntStream.range(0, size()).filter(this::isFollowedByMost).findFirst();
  }

  private boolean isFollowedByMost(int candidate) {
    Optional<RaftStatus> status = members.get(candidate).status().filter(RaftStatus::isLeader);
    if (status.isEmpty()) {
      return false;
    }
    var leader = status.get();
    long followers =
        members.stream()
            .flatMap(member -> member.status().stream())
            .filter(other -> other.term() == leader.term() && other.leaderId() == leader.id())
            .count();
    return followers > size() / 2;
  }

  /**
   * Waits until a majority follows one leader, and returns that leader's number.
   *
   * @throws EmbeddedException if the timeout expires or the thread is interrupted
   */
  public int awaitLeader() {
    await("leader", () -> leader().isPresent(), () -> true);
    return leader().orElseGet(this::awaitLeader);
  }

  /**
   * Waits until every running member that is not paused knows the leader and all other members.
   *
   * @throws EmbeddedException if the timeout expires or the thread is interrupted
   */
  public void awaitServing() {
    await("ready cluster", () -> leader().isPresent(), this::allServe);
  }

  private boolean allServe() {
    boolean complete = members.stream().allMatch(EmbeddedMember::isServing);
    return members.stream()
        .filter(EmbeddedMember::isServing)
        .flatMap(member -> member.server().stream())
        .allMatch(server -> serves(server, complete));
  }

  private static boolean serves(KeelsonServer server, boolean complete) {
    var status = server.status();
    return status.hasLeader()
        && status.appliedIndex() >= status.commitIndex()
        && (!complete || server.knowsAll());
  }

  private void await(String what, Supplier<Boolean> first, Supplier<Boolean> then) {
    long deadline = System.nanoTime() + patienceNanos;
    while (!first.get() || !then.get()) {
      if (System.nanoTime() - deadline > 0) {
        throw new EmbeddedException(
            "timed out waiting for a %s; member status: %s"
                .formatted(what, members.stream().map(EmbeddedMember::status).toList()));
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
    members.get(member).stop();
  }

  /**
   * Stops a member abruptly, without transferring leadership or completing calls. This simulates a
   * process crash, not a power failure, so everything that the member wrote to its disk is kept.
   */
  public void kill(int member) {
    members.get(member).kill();
  }

  /** Restarts a stopped or killed member with its previous data and ports. */
  public void restart(int member) {
    members.get(member).start();
  }

  /**
   * Heals all partitions, resumes paused members, restarts stopped members, and waits until all
   * members serve requests.
   */
  public void restore() {
    heal();
    members.forEach(EmbeddedMember::resume);
    members.forEach(EmbeddedMember::start);
    awaitServing();
  }

  /**
   * Suspends all threads of a member and keeps its connections open, like SIGSTOP. The member's
   * clock keeps running.
   */
  public void pause(int member) {
    members.get(member).pause();
  }

  public void resume(int member) {
    members.get(member).resume();
  }

  /** Drops all messages from one member to another, in that direction only. */
  public void cut(int from, int to) {
    links.cut(id(from), id(to));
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
    links.heal();
  }

  /**
   * Returns the number of messages dropped by partitions and cut links. A test can use it to verify
   * that a partition had an effect.
   */
  public long lostMessages() {
    return links.lostMessages();
  }

  private long id(int member) {
    return members.get(member).id();
  }

  /** Stops all members immediately. In-memory data is discarded. */
  @Override
  public void close() {
    members.forEach(EmbeddedMember::kill);
    ports.close();
    certificates.ifPresent(Certificates::close);
  }
}
