package dev.keelson.client;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MemberPromoteRequest;
import dev.keelson.api.etcdserverpb.MemberRemoveRequest;
import java.util.List;

/** Lists and changes the members of the cluster. This class is thread-safe. */
public final class Cluster {
  private final Calls calls;

  Cluster(Calls calls) {
    this.calls = calls;
  }

  /**
   * Returns the current members, using a linearizable read.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public List<ClusterMember> members() {
    return calls.await(
        new Call<>(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(true).build(),
            CallKind.LINEARIZABLE_READ,
            calls.config().timing().call(),
            null,
            response -> members(response.getMembersList())));
  }

  /**
   * Adds a member to the cluster. You must start the new member afterwards.
   *
   * @param peerUrls the peer URLs of the new member
   * @param learner whether to add the member as a non-voting learner
   * @return the new member, with its assigned ID
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public ClusterMember add(List<String> peerUrls, boolean learner) {
    return calls.await(
        new Call<>(
            ClusterGrpc.getMemberAddMethod(),
            MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(learner).build(),
            CallKind.WRITE,
            calls.config().timing().call(),
            null,
            response -> member(response.getMember())));
  }

  /**
   * Promotes a learner to a voting member and returns the resulting member list.
   *
   * @throws InvalidRequestException if the learner has not caught up with the leader
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public List<ClusterMember> promote(long member) {
    return calls.await(
        new Call<>(
            ClusterGrpc.getMemberPromoteMethod(),
            MemberPromoteRequest.newBuilder().setID(member).build(),
            CallKind.WRITE,
            calls.config().timing().call(),
            null,
            response -> members(response.getMembersList())));
  }

  /**
   * Permanently removes a member and returns the remaining members.
   *
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public List<ClusterMember> remove(long member) {
    return calls.await(
        new Call<>(
            ClusterGrpc.getMemberRemoveMethod(),
            MemberRemoveRequest.newBuilder().setID(member).build(),
            CallKind.WRITE,
            calls.config().timing().call(),
            null,
            response -> members(response.getMembersList())));
  }

  private static List<ClusterMember> members(List<Member> members) {
    return members.stream().map(Cluster::member).toList();
  }

  private static ClusterMember member(Member member) {
    return new ClusterMember(
        member.getID(),
        member.getName(),
        member.getPeerURLsList(),
        member.getClientURLsList(),
        member.getIsLearner());
  }
}
