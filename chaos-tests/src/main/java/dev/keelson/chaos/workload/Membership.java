package dev.keelson.chaos.workload;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MemberPromoteRequest;
import dev.keelson.api.etcdserverpb.MemberRemoveRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Adds, promotes and removes one member, as an operator does: repeats each request until the
 * cluster's list shows the result, so that a lost answer does not matter (MB-id). Used by one
 * thread, for one member and its successor.
 */
public final class Membership {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Duration PAUSE = Duration.ofMillis(300);
  private static final long CALL_SECONDS = 10;

  private final Cluster cluster;
  private final List<Integer> others;
  private final String peerUrl;
  // An etcd that lags still lists members that were removed.
  private final Set<Long> former = new HashSet<>();

  /**
   * @param others members that stay
   * @param peerUrl of this member and its successor
   */
  public Membership(Cluster cluster, List<Integer> others, String peerUrl) {
    this.cluster = cluster;
    this.others = List.copyOf(others);
    this.peerUrl = peerUrl;
  }

  /**
   * Returns when the cluster lists no member with this URL. Fails after five minutes, as the other
   * methods do.
   */
  public void remove() {
    change(
        Optional::isEmpty,
        (cluster, there) ->
            there.ifPresent(
                member -> {
                  former.add(member.getID());
                  cluster.memberRemove(
                      MemberRemoveRequest.newBuilder().setID(member.getID()).build());
                }));
  }

  /** Returns when the cluster lists the new member, which must then be started. */
  public void add(boolean asLearner) {
    change(
        there -> there.filter(this::isNew).isPresent(),
        (cluster, there) ->
            cluster.memberAdd(
                MemberAddRequest.newBuilder()
                    .addPeerURLsBytes(ByteString.copyFromUtf8(peerUrl))
                    .setIsLearner(asLearner)
                    .build()));
  }

  /**
   * Returns when the learner is a voter; requests fail until it has caught up.
   *
   * @param run starts the learner if it does not run; called before each attempt
   */
  public void promote(Runnable run) {
    change(
        there -> there.filter(this::isNew).filter(member -> !member.getIsLearner()).isPresent(),
        (cluster, there) -> {
          run.run();
          there.ifPresent(
              member ->
                  cluster.memberPromote(
                      MemberPromoteRequest.newBuilder().setID(member.getID()).build()));
        });
  }

  private boolean isNew(Member member) {
    return !former.contains(member.getID());
  }

  /** One request of an operator. */
  @FunctionalInterface
  private interface Step {
    void make(ClusterGrpc.ClusterBlockingStub cluster, Optional<Member> there);
  }

  private void change(Predicate<Optional<Member>> isDone, Step step) {
    Time time = cluster.time();
    long begun = time.nanos();
    for (int attempt = 0; time.nanos() - begun < PATIENCE.toNanos(); attempt++) {
      var channel = cluster.connect(others.get(attempt % others.size()));
      var members = ClusterGrpc.newBlockingStub(channel);
      try {
        Optional<Member> there = member(members);
        if (isDone.test(there)) {
          return;
        }
        step.make(members.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS), there);
      } catch (StatusRuntimeException e) {
        // No leader at the moment, or too few connected members. The next list shows whether the
        // request took effect.
        time.rest(PAUSE);
      } finally {
        channel.shutdownNow();
      }
    }
    throw new IllegalStateException("failed to change member " + peerUrl);
  }

  private Optional<Member> member(ClusterGrpc.ClusterBlockingStub members) {
    var list =
        members
            .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
            .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
    return list.getMembersList().stream()
        .filter(member -> member.getPeerURLsList().contains(peerUrl))
        .findFirst();
  }
}
