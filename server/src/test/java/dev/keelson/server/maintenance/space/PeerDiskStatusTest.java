package dev.keelson.server.maintenance.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.peer.Ping.Condition;
import dev.keelson.raft.Role;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.maintenance.space.OtherMembers.Room;
import dev.keelson.server.replication.replica.RecordingReplica;
import dev.keelson.server.replication.transport.RecordingTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PeerDiskStatusTest {
  private final RecordingTransport transport = new RecordingTransport();
  private final RecordingReplica replica = new RecordingReplica();
  private final List<Long> successors = new ArrayList<>();

  private PeerDiskStatus of(int voters) {
    var members =
        LongStream.rangeClosed(1, voters)
            .mapToObj(id -> new Member(id, "m" + id, List.of("http://m" + id), List.of(), false))
            .toList();
    var table = new MemberTable(7, members);
    return new PeerDiskStatus(1, () -> table, transport, replica::status, successors::add);
  }

  @Test
  void aMajorityWithoutThisMemberIsEnough() {
    transport.conditions.put(2L, Condition.WELL);
    assertThat(of(3).room()).isEqualTo(Room.UNKNOWN);
    transport.conditions.put(3L, Condition.LEADERLESS);
    assertThat(of(3).room()).as("it may be needed for an election").isEqualTo(Room.UNKNOWN);
    transport.conditions.put(3L, Condition.WELL);
    assertThat(of(3).room()).isEqualTo(Room.ENOUGH);
    assertThat(of(4).room()).isEqualTo(Room.UNKNOWN);
  }

  @Test
  void fullDisksOfOthersAreNoHelp() {
    transport.conditions.put(2L, Condition.WELL);
    transport.conditions.put(3L, Condition.DISK_LOW);

    assertThat(of(3).room()).isEqualTo(Room.TOO_LITTLE);
    assertThat(of(1).room()).isEqualTo(Room.TOO_LITTLE);
    assertThat(of(2).room()).isEqualTo(Room.TOO_LITTLE);
  }

  @Test
  void aLeaderLetsAnotherOneLeadFirst() {
    var room = of(3);
    transport.conditions.put(2L, Condition.WELL);
    transport.conditions.put(3L, Condition.WELL);

    assertThat(room.standAside(true)).isFalse();
    assertThat(room.standAside(true)).isFalse();
    assertThat(successors).containsExactly(2L, 3L);
    replica.become(Role.FOLLOWER);

    assertThat(room.standAside(true)).isTrue();
    assertThat(successors).hasSize(2);
  }
}
