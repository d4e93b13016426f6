package dev.keelson.server.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Message;
import dev.keelson.server.replication.transport.RecordingTransport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DU-vote")
class DurabilityGateTest {
  private static final Message FIRST = new Message.AppendAccepted(1, 2, 3, 4);
  private static final Message SECOND = new Message.AppendAccepted(1, 2, 3, 5);

  private final RecordingTransport transport = new RecordingTransport();
  private final DurabilityGate gate = new DurabilityGate(transport);

  @Test
  void keepsOnlyTheNewestMessagesWhileTheDiskHangs() {
    var peers = new RecordingTransport();
    var hung = new DurabilityGate(peers);
    for (int round = 0; round <= DurabilityGate.MAX_HELD; round++) {
      hung.send(new Message.HeartbeatResponse(1, 2, 1, round), 1);
    }

    hung.release(1);

    assertThat(peers.sent)
        .hasSize(DurabilityGate.MAX_HELD)
        .startsWith(new Message.HeartbeatResponse(1, 2, 1, 1));
  }

  @Test
  void nothingLeavesBeforeItsAppendIsDurable() {
    gate.send(FIRST, 1);
    gate.send(SECOND, 2);
    assertThat(transport.sent).isEmpty();

    gate.release(1);
    assertThat(transport.sent).containsExactly(FIRST);
    gate.release(2);

    assertThat(transport.sent).containsExactly(FIRST, SECOND);
  }

  @Test
  void whatIsDurableAlreadyLeavesAtOnce() {
    gate.release(2);

    gate.send(FIRST, 1);
    gate.send(SECOND, 2);

    assertThat(transport.sent).containsExactly(FIRST, SECOND);
  }

  @Test
  void ofAcknowledgementsThatAreReleasedTogetherTheLastOneSaysAll() {
    gate.send(FIRST, 1);
    gate.send(SECOND, 2);

    gate.release(2);

    assertThat(transport.sent).containsExactly(SECOND);
  }

  @Test
  void acknowledgementsToOthersAndOfOtherTermsAreLeftAlone() {
    var toAnother = new Message.AppendAccepted(1, 3, 3, 5);
    var ofALaterTerm = new Message.AppendAccepted(1, 3, 4, 2);
    gate.send(FIRST, 1);
    gate.send(toAnother, 1);
    gate.send(ofALaterTerm, 2);

    gate.release(2);

    assertThat(transport.sent).containsExactly(FIRST, toAnother, ofALaterTerm);
  }
}
