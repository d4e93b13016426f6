package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.raft.Message;
import io.netty.buffer.Unpooled;

/** Messages as the bytes that pass between members, for a transport without sockets. */
public final class PeerFrames {
  private PeerFrames() {}

  /** Whether the message may overtake the messages with entries, and never waits for them. */
  public static boolean isControl(Message message) {
    return switch (message) {
      case Message.AppendRequest unused -> false;
      case Message.ForwardProposals unused -> false;
      case Message.ForwardChange unused -> false;
      // A successor that lacked the last entries would lose its election.
      case Message.TimeoutNow unused -> false;
      case Message.AppendAccepted unused -> true;
      case Message.AppendRejected unused -> true;
      case Message.ForwardRejected unused -> true;
      case Message.Heartbeat unused -> true;
      case Message.HeartbeatResponse unused -> true;
      case Message.ReadIndexRequest unused -> true;
      case Message.ReadIndexResponse unused -> true;
      case Message.SnapshotArrived unused -> true;
      case Message.VoteRequest unused -> true;
      case Message.VoteResponse unused -> true;
    };
  }

  /** The whole frame. */
  public static byte[] encode(Message message) {
    var buffer = Unpooled.buffer(Math.toIntExact(MessageCodec.boundOf(message)));
    MessageCodec.write(message, buffer);
    var frame = new byte[buffer.readableBytes()];
    buffer.readBytes(frame);
    return frame;
  }

  /**
   * Reads a frame that {@link #encode} has made.
   *
   * @throws IllegalArgumentException if it is damaged
   */
  public static Message decode(byte[] frame, long from, long to) {
    var buffer = Unpooled.wrappedBuffer(frame);
    int length = buffer.readInt();
    int checksum = buffer.readInt();
    if (length != buffer.readableBytes()
        || checksum != Frames.checksum(buffer, buffer.readerIndex(), length)) {
      throw new IllegalArgumentException("corrupt frame");
    }
    try {
      var kind = FrameKind.forNumber(buffer.readUnsignedByte());
      if (kind == null) {
        throw new IllegalArgumentException("unknown frame type");
      }
      return MessageCodec.read(kind, buffer, from, to);
    } catch (FrameException e) {
      throw new IllegalArgumentException("corrupt message", e);
    }
  }
}
