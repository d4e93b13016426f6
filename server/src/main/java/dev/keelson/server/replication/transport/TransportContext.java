package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.peer.PeerQuery;
import dev.keelson.machine.time.Clock;
import dev.keelson.raft.RandomSource;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.support.log.LogLimiter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** What all connections of one transport share. */
record TransportContext(
    ServerIdentity self,
    TransportConfig config,
    Handshake handshake,
    Dialler dialler,
    EventLoopGroup loop,
    Supplier<MemberTable> members,
    Supplier<PeerListener> currentListener,
    LogLimiter limiter,
    Clock clock,
    RandomSource random,
    Presence presence,
    AcceptedLinks accepted) {

  /** The listener of the moment: it is known only at the start. */
  PeerListener listener() {
    return currentListener.get();
  }

  /** The first frame on a connection that this member has dialled. */
  Hello hello(long peer, Hello.Purpose purpose) {
    var hello = handshake.hello(peer, purpose, members.get());
    // A second process on the member's host must not take its place.
    return hello.setCallsBack(config.hasPortOf(hello.getPeerUrlsList())).build();
  }

  /** Passes a frame of a Raft connection to the listener. */
  void deliver(long peer, PeerCounters counters, FrameKind kind, ByteBuf body)
      throws FrameException {
    counters.received(Frames.HEADER_BYTES + Frames.KIND_BYTES + body.readableBytes());
    if (kind == FrameKind.LEASE_QUESTIONS) {
      listener().onLeaseQuestions(peer, Frames.parse(body, LeaseQuestions::parseFrom));
    } else if (kind == FrameKind.LEASE_ANSWERS) {
      listener().onLeaseAnswers(peer, Frames.parse(body, LeaseAnswers::parseFrom));
    } else if (kind == FrameKind.QUERY) {
      listener().onQuery(peer, Frames.parse(body, PeerQuery::parseFrom));
    } else {
      listener().onMessage(MessageCodec.read(kind, body, peer, self.memberId()));
    }
  }

  /** Netty would log what a task throws and go on; a bug of ours must end the member (OV-oom). */
  @SuppressWarnings("IllegalCatch") // thrown on
  static Runnable loudly(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (Throwable bug) {
        report(bug);
        throw bug;
      }
    };
  }

  /** To the handler that ends the member. */
  static void report(Throwable bug) {
    var thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, bug);
  }

  /** Runs the task after a while. */
  ScheduledFuture<?> after(long millis, Runnable task) {
    return loop.schedule(loudly(task), millis, TimeUnit.MILLISECONDS);
  }

  /** Runs the task on the event loop; false if that has ended, and with it all connections. */
  boolean onLoop(Runnable task) {
    try {
      loop.execute(loudly(task));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }
}
