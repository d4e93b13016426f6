package dev.keelson.server.replication.transport;

import dev.keelson.api.command.Capabilities;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.Message;
import dev.keelson.raft.Proposal;
import dev.keelson.server.cluster.version.CommandEnvelope;
import dev.keelson.server.cluster.version.FeatureLevel;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a peer from receiving what it cannot handle (UP-level). Proposers check the same limits,
 * but a peer may restart with an older release or a smaller heap before it has the entry.
 */
final class PeerLimits {
  /** The fixed frame limit of the releases without feature levels. */
  private static final int BASE_FRAME_BYTES = 64 << 20;

  /** Enough for a full batch of small entries, with their headers. */
  private static final int BATCH_BYTES = 8 << 20;

  /** Why a message is not sent. */
  record Objection(String problem, String detail) {}

  private PeerLimits() {}

  /** The largest frame that a member accepts. Its command limit leaves room for twice the size. */
  static int maxFrameBytes(Capabilities member) {
    return member.getFeatureLevel() == 0
        ? BASE_FRAME_BYTES
        : Math.toIntExact(2L * member.getMaxCommandBytes() + BATCH_BYTES);
  }

  /** Empty if the peer can handle the message, which takes at most {@code bytes} in a frame. */
  static Optional<Objection> objection(
      Message message, long bytes, Capabilities peer, TransportConfig config) {
    int level = peer.getFeatureLevel() < FeatureLevel.NEWEST.number() ? levelOf(message) : 0;
    if (level > peer.getFeatureLevel()) {
      return Optional.of(
          new Objection(
              "message is not supported by a peer",
              "it needs feature level %d, but the peer supports only level %d; upgrade the peer"
                  .formatted(level, peer.getFeatureLevel())));
    }
    int max = Math.min(config.maxFrameBytes(), maxFrameBytes(peer));
    return bytes <= max
        ? Optional.empty()
        : Optional.of(
            new Objection(
                "message is too large for a peer",
                "bytes=%d max=%d; increase the heap of the smaller member".formatted(bytes, max)));
  }

  private static int levelOf(Message message) {
    Stream<Bytes> payloads = Stream.empty();
    if (message instanceof Message.AppendRequest append) {
      payloads =
          append.entries().stream()
              .filter(entry -> entry.type() == EntryType.COMMAND)
              .map(Entry::payload);
    } else if (message instanceof Message.ForwardProposals forward) {
      payloads = forward.proposals().stream().map(Proposal::payload);
    }
    return payloads.mapToInt(CommandEnvelope::levelOf).max().orElse(0);
  }
}
