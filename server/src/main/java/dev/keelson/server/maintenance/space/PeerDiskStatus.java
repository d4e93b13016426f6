package dev.keelson.server.maintenance.space;

import dev.keelson.api.peer.Ping.Condition;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.replication.transport.MemberTransport;
import java.time.Duration;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** The peers and their disks, by what they answer to pings. Used by one thread. */
public final class PeerDiskStatus implements OtherMembers {
  private final long self;
  private final Supplier<MemberTable> members;
  private final MemberTransport transport;
  private final Supplier<RaftStatus> status;
  private final LongPredicate transfer;
  private int transfers;

  /**
   * The peers of one member.
   *
   * @param transfer asks another member to lead
   */
  public PeerDiskStatus(
      long self,
      Supplier<MemberTable> members,
      MemberTransport transport,
      Supplier<RaftStatus> status,
      LongPredicate transfer) {
    this.self = self;
    this.members = members;
    this.transport = transport;
    this.status = status;
    this.transfer = transfer;
  }

  @Override
  public Room room() {
    var voters = members.get().voters();
    int majority = voters.size() / 2 + 1;
    long well = voters.stream().filter(peer -> is(peer, Condition.WELL)).count();
    long full =
        voters.stream().filter(peer -> peer.id() == self || is(peer, Condition.DISK_LOW)).count();
    if (well >= majority) {
      return Room.ENOUGH;
    }
    return voters.size() - full < majority ? Room.TOO_LITTLE : Room.UNKNOWN;
  }

  private boolean is(Member peer, Condition condition) {
    return peer.id() != self && transport.conditionOf(peer.id()) == condition;
  }

  @Override
  public void tell(boolean low) {
    var rest = status.get().hasLeader() ? Condition.WELL : Condition.LEADERLESS;
    transport.conditionIs(low ? Condition.DISK_LOW : rest);
  }

  @Override
  public boolean standAside(boolean aside) {
    if (aside && status.get().isLeader()) {
      var successors =
          members.get().voters().stream().filter(peer -> is(peer, Condition.WELL)).toList();
      if (!successors.isEmpty()) {
        // Another one each time: the first may lag.
        var unused = transfer.test(successors.get(transfers++ % successors.size()).id());
      }
      return false;
    }
    transport.standAside(aside);
    return aside;
  }

  @Override
  public boolean speaksFor(long member) {
    var table = members.get();
    boolean isAway =
        table.find(member).isPresent() && !transport.isConnected(member, Duration.ZERO);
    return member != self && status.get().isLeader() && (isAway || table.isRemoved(member));
  }
}
