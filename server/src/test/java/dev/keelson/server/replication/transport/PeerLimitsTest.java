package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Capabilities;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import dev.keelson.server.cluster.version.CommandEnvelope;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.cluster.version.Features;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("UP-level")
class PeerLimitsTest {
  private static final Command DELETE =
      Command.newBuilder().setDeleteRange(DeleteRangeRequest.getDefaultInstance()).build();

  private static List<Message> carrying(Command command) {
    var stored = CommandEnvelope.wrap(command).toBuilder().setRequestId(7).build();
    var payload = Bytes.wrap(stored.toByteArray());
    var entry = new Entry(1, 2, EntryType.COMMAND, payload);
    return List.of(
        new Message.AppendRequest(1, 2, 1, new LogPosition(1, 1), List.of(entry), 0),
        new Message.ForwardProposals(1, 2, 1, List.of(new Proposal(7, true, payload))));
  }

  private static Optional<String> objection(Message message, long bytes, Capabilities peer) {
    return PeerLimits.objection(message, bytes, peer, TransportConfig.defaults(List.of(), ""))
        .map(PeerLimits.Objection::detail);
  }

  @Test
  void aReleaseIsSentOnlyBaseLevelCommands() {
    for (var message : carrying(FeatureLevel.LARGE_REQUESTS.mark(DELETE))) {
      assertThat(objection(message, 50, Features.BASE)).get().asString().contains("level 1");
      assertThat(objection(message, 50, Features.OWN)).isEmpty();
    }
    for (var message : carrying(DELETE)) {
      assertThat(objection(message, 50, Features.BASE)).isEmpty();
    }
  }

  @Test
  void aPeerIsNotSentMoreThanItsHeapCanHold() {
    var message = carrying(DELETE).getFirst();

    assertThat(objection(message, 50 << 20, Features.forHeap(128 << 20)))
        .get()
        .asString()
        .contains("increase the heap");
    assertThat(objection(message, 50 << 20, Features.forHeap(512 << 20))).isEmpty();
  }
}
