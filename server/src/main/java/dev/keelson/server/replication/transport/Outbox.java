package dev.keelson.server.replication.transport;

import dev.keelson.api.command.Capabilities;
import dev.keelson.raft.Message;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the Raft messages for one peer, in two lanes: control messages, and data. Data keeps its
 * order. Each lane has a connection of its own, except with a peer up to 0.3.0 (ADR 38). Belongs to
 * the event loop, but for {@link #offer}, {@link #drainDirectly} and {@link #bytes}.
 */
final class Outbox {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPeerTransport.class);

  /** Control messages are small and few; this many bytes of them mean a stuck peer. */
  private static final long MAX_CONTROL_BYTES = 1 << 20;

  private final long peer;
  private final TransportContext context;
  private final PeerCounters counters;
  private final Supplier<Capabilities> capabilities;
  private final Lane control = new Lane(MAX_CONTROL_BYTES, false);
  private final Lane data;

  Outbox(
      long peer,
      TransportContext context,
      PeerCounters counters,
      Supplier<Capabilities> capabilities) {
    this.peer = peer;
    this.context = context;
    this.counters = counters;
    this.capabilities = capabilities;
    this.data = new Lane(context.config().maxOutboxBytes(), true);
  }

  /** False when the message's lane is full. */
  boolean offer(Message message) {
    return (PeerFrames.isControl(message) ? control : data).queue.offer(message);
  }

  long bytes() {
    return control.queue.bytes() + data.queue.bytes();
  }

  /** Writes small messages on this thread. Returns false if {@link #drain} has work left. */
  boolean drainDirectly() {
    boolean isControlSent = control.drainDirectly();
    return data.drainDirectly() && isControlSent;
  }

  void drain() {
    control.drain();
    data.drain();
  }

  void sendOver(FrameConnection forControl, FrameConnection forData) {
    control.sendOver(forControl);
    data.sendOver(forData);
  }

  /** Stops writing, and returns the messages that were not sent. */
  List<Message> clear() {
    var left = new ArrayList<Message>();
    control.clear(left);
    data.clear(left);
    return left;
  }

  private Optional<PeerLimits.Objection> objection(Message message, long bytes) {
    return PeerLimits.objection(message, bytes, capabilities.get(), context.config());
  }

  private void dropUnsupported(Message message, PeerLimits.Objection objection) {
    counters.dropped(1);
    context
        .limiter()
        .admit("unsupported by " + Handshake.hex(peer))
        .ifPresent(
            suppressed ->
                LOG.error(
                    "{} member={} peer={} kind={} suppressed={}: {}",
                    objection.problem(),
                    Handshake.hex(context.self().memberId()),
                    Handshake.hex(peer),
                    message.getClass().getSimpleName(),
                    suppressed,
                    objection.detail()));
  }

  private final class Lane {
    private final SendQueue queue;
    private final boolean waitsForRoom;
    private final Consumer<ByteBuf> encodeSmall = this::encodeSmall;

    /** Held by whoever takes from the queue. Only the event loop waits for it. */
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable FrameConnection connection;
    private @Nullable DirectWriter direct;

    /** The socket may have taken only a part of the last direct write. */
    private volatile boolean needsFlush;

    Lane(long maxBytes, boolean waitsForRoom) {
      this.queue = new SendQueue(maxBytes);
      this.waitsForRoom = waitsForRoom;
    }

    boolean drainDirectly() {
      if (queue.bytes() == 0) {
        return true;
      }
      if (!lock.tryLock()) {
        return false;
      }
      try {
        if (direct != null && direct.tryWrite(encodeSmall)) {
          return queue.bytes() == 0;
        }
        needsFlush = true;
        return false;
      } finally {
        lock.unlock();
      }
    }

    private void encodeSmall(ByteBuf out) {
      for (var message = queue.peek(); message != null; message = queue.peek()) {
        if (queue.bytes() > out.writableBytes()
            || objection(message, MessageCodec.boundOf(message)).isPresent()) {
          break;
        }
        var unused = queue.poll();
        MessageCodec.write(message, out);
      }
      counters.sent(out.readableBytes());
    }

    void drain() {
      var current = connection;
      if (current == null || (queue.bytes() == 0 && !needsFlush)) {
        return;
      }
      lock.lock();
      try {
        needsFlush = false;
        current.exclusively(() -> writeQueued(current));
      } finally {
        lock.unlock();
      }
      current.flush();
    }

    private void writeQueued(FrameConnection to) {
      var pack = new FramePack(to);
      while (!waitsForRoom || to.isWritable()) {
        var message = queue.poll();
        if (message == null) {
          break;
        }
        long bound = MessageCodec.boundOf(message);
        var objection = objection(message, bound);
        if (objection.isPresent()) {
          dropUnsupported(message, objection.get());
        } else {
          pack.add(message, bound + queue.bytes());
        }
      }
      pack.push();
      counters.sent(pack.bytes());
    }

    void sendOver(@Nullable FrameConnection next) {
      var former = connection;
      lock.lock();
      try {
        connection = next;
        direct = next == null ? null : next.writeDirectly();
      } finally {
        lock.unlock();
      }
      if (former != null && former.isOpen()) {
        former.flush();
      }
    }

    void clear(List<Message> left) {
      sendOver(null);
      for (var message = queue.poll(); message != null; message = queue.poll()) {
        left.add(message);
      }
    }
  }
}
