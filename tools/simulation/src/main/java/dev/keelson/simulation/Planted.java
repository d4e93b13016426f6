package dev.keelson.simulation;

import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.peer.Ping;
import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.raft.Consensus;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftNode;
import dev.keelson.server.admin.StoppedMember;
import dev.keelson.server.admin.Survivors;
import dev.keelson.server.api.call.StreamHandler;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.engine.EngineFactory;

/**
 * A bug that is planted in every member of a run, to prove that the simulation finds it. Each
 * method alters one part of a member; by default it changes nothing.
 */
public interface Planted {
  Planted NOTHING = new Planted() {};

  /** The member's implementation of Raft, in each of its processes. */
  default Consensus.Factory consensus(SimulatedMember by) {
    return RaftNode::restore;
  }

  /** The message that is sent instead. */
  default Message said(MemberLife by, Message message) {
    return message;
  }

  /** The connection that carries a Raft message instead. */
  default Network.Connection connection(Network.Connection sound) {
    return sound;
  }

  /** The handler of watch streams. */
  default StreamHandler<WatchRequest, WatchResponse> watch(
      MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
    return sound;
  }

  /** The handler of lease keepalives. */
  default StreamHandler<LeaseKeepAliveRequest, LeaseKeepAliveResponse> keepAlive(
      StreamHandler<LeaseKeepAliveRequest, LeaseKeepAliveResponse> sound) {
    return sound;
  }

  /** The scope that the handler of a {@link GreedyClient}'s stream uses. */
  default <R> StreamSink<R> scope(String method, StreamSink<R> sound) {
    return sound;
  }

  /** When a client starts to count the TTL of a lease that it has requested. */
  default long leaseBegins(long calledAt, long answeredAt) {
    return calledAt;
  }

  /** The storage engine of the member's store. */
  default EngineFactory engines(SimulatedMember by, EngineFactory sound) {
    return sound;
  }

  /** The view that reads of a member use. */
  default ReadView view(ReadView sound) {
    return sound;
  }

  /** The dependencies of a member's services. */
  default ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
    return sound;
  }

  /** A process of a member has begun. */
  default void begins(World world, MemberLife life) {}

  /** Whether members tell a disk from the one that its member had before (MB-id). */
  default boolean isDiskKnown() {
    return true;
  }

  /** The report that a member receives from another one. */
  default Ping heard(Ping sound) {
    return sound;
  }

  /** What a member hears that another one speaks, or that it is away. */
  default int spoken(int sound) {
    return sound;
  }

  /** The survivor with which a cluster goes on that has lost its quorum. */
  default StoppedMember recoversOn(Survivors survivors) {
    return survivors.newest();
  }

  /** The bytes that a member appends to a change file of its backups. */
  default byte[] backedUp(byte[] part) {
    return part;
  }

  /** The faults of the disk while no other fault is active. */
  default FaultPlan disk() {
    return FaultPlan.NONE;
  }
}
