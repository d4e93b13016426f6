package dev.keelson.server.replication.transport;

import dev.keelson.raft.Message;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Messages that wait for one connection, in order. Any thread offers, one at a time takes. */
final class SendQueue {
  private final Queue<Message> messages = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private final long maxBytes;

  SendQueue(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** False when full: the message is dropped, and the caller does not wait. */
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

  @Nullable Message peek() {
    return messages.peek();
  }

  @Nullable Message poll() {
    var message = messages.poll();
    if (message != null) {
      bytes.addAndGet(-MessageCodec.boundOf(message));
    }
    return message;
  }

  long bytes() {
    return bytes.get();
  }
}
