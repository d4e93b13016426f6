package dev.keelson.server.replication.replica;

import dev.keelson.machine.work.Round;
import dev.keelson.raft.Entry;
import dev.keelson.raft.Message;
import dev.keelson.server.replication.transport.PeerTransport;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one round of the replica thread sends. Append requests to one member that continue each
 * other leave as one, so that the notice of a commit travels with the next entries and is answered
 * with them: to the follower it is as if it had received them one after the other. All other
 * messages keep their order. Owned by the replica thread.
 */
final class OutgoingMessages {
  private final PeerTransport transport;
  private final long maxAppendBytes;
  private final CommitNotices notices;

  /** At most one for each member. */
  private final List<Message.AppendRequest> appends = new ArrayList<>();

  /** Whether the last flush has kept a notice, and when that must leave. */
  private boolean delaying;

  private long dueNanos;

  /**
   * For one loop.
   *
   * @param maxAppendBytes payload of a joined append
   */
  OutgoingMessages(PeerTransport transport, long maxAppendBytes, CommitNotices notices) {
    this.transport = transport;
    this.maxAppendBytes = maxAppendBytes;
    this.notices = notices;
  }

  /** Leaves with the next {@link #flush}, unless it is a commit notice that may wait. */
  void send(Message message) {
    var held = takeAppendTo(message.to());
    if (held != null && message instanceof Message.AppendRequest next && continues(held, next)) {
      appends.add(join(held, next));
      return;
    }
    if (held != null) {
      transport.send(held);
    }
    if (message instanceof Message.AppendRequest append) {
      appends.add(append);
    } else {
      transport.send(message);
    }
  }

  private Message.@Nullable AppendRequest takeAppendTo(long member) {
    for (int i = 0; i < appends.size(); i++) {
      if (appends.get(i).to() == member) {
        return appends.remove(i);
      }
    }
    return null;
  }

  /** The round is over: everything leaves now, except commit notices that may still wait. */
  void flush(long nowNanos) {
    if (!delaying) {
      dueNanos = nowNanos + CommitNotices.MAX_DELAY_NANOS;
    }
    boolean overdue = nowNanos - dueNanos >= 0;
    for (int i = 0; i < appends.size(); ) {
      if (overdue || !notices.mayWait(appends.get(i))) {
        transport.send(appends.remove(i));
      } else {
        i++;
      }
    }
    delaying = !appends.isEmpty();
    transport.flush();
  }

  /** The time until a delayed notice needs another {@link #flush}. */
  long nanosUntilDue(long nowNanos) {
    return delaying ? dueNanos - nowNanos : Round.WHEN_WOKEN;
  }

  private boolean continues(Message.AppendRequest first, Message.AppendRequest next) {
    return first.term() == next.term()
        && first.previous().index() + first.entries().size() == next.previous().index()
        && lastTerm(first) == next.previous().term()
        && next.commit() >= first.commit()
        && bytes(first.entries()) + bytes(next.entries()) <= maxAppendBytes;
  }

  private static long lastTerm(Message.AppendRequest append) {
    return append.entries().isEmpty()
        ? append.previous().term()
        : append.entries().getLast().term();
  }

  private static long bytes(List<Entry> entries) {
    long bytes = 0;
    for (var entry : entries) {
      bytes += entry.payload().length();
    }
    return bytes;
  }

  private static Message.AppendRequest join(
      Message.AppendRequest first, Message.AppendRequest next) {
    return new Message.AppendRequest(
        first.from(),
        first.to(),
        first.term(),
        first.previous(),
        concatenation(first.entries(), next.entries()),
        next.commit());
  }

  private static List<Entry> concatenation(List<Entry> first, List<Entry> next) {
    if (first.isEmpty()) {
      return next;
    }
    if (next.isEmpty()) {
      return first;
    }
    var all = new ArrayList<Entry>(first.size() + next.size());
    all.addAll(first);
    all.addAll(next);
    return all;
  }
}
