package dev.keelson.server.replication.transport;

import dev.keelson.raft.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What waits for one peer, in two lanes, each in order: what carries entries, and the rest. The
 * rest goes first, so that votes and heartbeats never wait behind megabytes of log (OV-shed); the
 * core takes messages in any order. Any thread offers, one at a time takes.
 */
final class SendQueue {
  /** Messages without payload are small and few; this many bytes of them mean a stuck peer. */
  private static final long MAX_URGENT_BYTES = 1 << 20;

  private final Lane urgent = new Lane(MAX_URGENT_BYTES);
  private final Lane bulk;

  SendQueue(long maxBulkBytes) {
    this.bulk = new Lane(maxBulkBytes);
  }

  /** False when full: the message is dropped, and the caller does not wait. */
  boolean offer(Message message) {
    return laneOf(message).offer(message);
  }

  /** The next message to go; null if none may. What carries entries must wait for room. */
  @Nullable Message poll(boolean room) {
    var message = urgent.poll();
    return message == null && room ? bulk.poll() : message;
  }

  /** The message that {@link #remove} can take next; null if there is none. */
  @Nullable Message peek() {
    var message = urgent.messages.peek();
    return message == null ? bulk.messages.peek() : message;
  }

  /** Removes a message that {@link #peek} has returned. */
  void remove(Message first) {
    var unused = laneOf(first).poll();
  }

  /** Empties both lanes; returns what was in them. */
  List<Message> clear() {
    var left = new ArrayList<Message>();
    for (var message = poll(true); message != null; message = poll(true)) {
      left.add(message);
    }
    return left;
  }

  long bytes() {
    return urgent.bytes.get() + bulk.bytes.get();
  }

  private Lane laneOf(Message message) {
    return switch (message) {
      case Message.AppendRequest unused -> bulk;
      case Message.ForwardProposals unused -> bulk;
      case Message.ForwardChange unused -> bulk;
      case Message.AppendAccepted unused -> urgent;
      case Message.AppendRejected unused -> urgent;
      case Message.ForwardRejected unused -> urgent;
      case Message.Heartbeat unused -> urgent;
      case Message.HeartbeatResponse unused -> urgent;
      case Message.ReadIndexRequest unused -> urgent;
      case Message.ReadIndexResponse unused -> urgent;
      case Message.SnapshotArrived unused -> urgent;
      // A successor that lacked the last entries would lose its election.
      case Message.TimeoutNow unused -> bulk;
      case Message.VoteRequest unused -> urgent;
      case Message.VoteResponse unused -> urgent;
    };
  }

  private static final class Lane {
    private final Queue<Message> messages = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final long maxBytes;

    Lane(long maxBytes) {
      this.maxBytes = maxBytes;
    }

    boolean offer(Message message) {
      long size = MessageCodec.boundOf(message);
      long before = bytes.getAndAdd(size);
      // The last may go over the bound, as among what the core has in flight.
      if (before >= maxBytes) {
        bytes.addAndGet(-size);
        return false;
      }
      messages.add(message);
      return true;
    }

    @Nullable Message poll() {
      var message = messages.poll();
      if (message != null) {
        bytes.addAndGet(-MessageCodec.boundOf(message));
      }
      return message;
    }
  }
}
