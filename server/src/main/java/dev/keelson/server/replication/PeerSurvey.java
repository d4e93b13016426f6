package dev.keelson.server.replication;

import com.google.protobuf.ByteString;
import dev.keelson.api.peer.PeerQuery;
import dev.keelson.api.peer.PeerQuery.Topic;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.replication.transport.MemberTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all other members for their local figures, and responds to their queries. It needs no leader
 * and no quorum. Thread-safe; no method blocks.
 */
public final class PeerSurvey {
  private static final Logger log = LoggerFactory.getLogger(PeerSurvey.class);

  /** Responses share a connection with Raft's heartbeats, and must not delay them. */
  private static final int MAX_BODY_BYTES = 1 << 20;

  private static final int MAX_PENDING = 256;

  private final long self;
  private final Supplier<MemberTable> members;
  private final MemberTransport transport;
  private final Executor afterTimeout;
  private final Map<Topic, Service> services = new ConcurrentHashMap<>();
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();

  /** Computes this member's response for a topic. */
  @FunctionalInterface
  public interface Responder {
    ByteString respond(ByteString request) throws IOException;
  }

  /** The outcome of a query to one member. */
  public enum Status {
    ANSWERED,
    OLDER,
    UNREACHABLE,
    TIMED_OUT,
    FAILED
  }

  /**
   * The reply of one member.
   *
   * @param body empty unless the status is {@link Status#ANSWERED}
   * @param detail the cause of {@link Status#FAILED}
   */
  public record Reply(Member member, Status status, ByteString body, String detail) {
    private Reply(Member member, Status status, String detail) {
      this(member, status, ByteString.EMPTY, detail);
    }

    /** Why the member's figures are missing; empty if it responded. */
    public String problem() {
      return switch (status) {
        case ANSWERED -> "";
        case OLDER -> "runs an older release";
        case UNREACHABLE -> "is not connected";
        case TIMED_OUT -> "did not respond within 1 second";
        case FAILED -> "failed to respond: " + detail;
      };
    }
  }

  private record Service(Executor executor, Responder responder) {}

  private record Pending(Member member, Topic topic, CompletableFuture<Reply> reply) {}

  /** Creates a survey that waits one second for each member. */
  public PeerSurvey(long self, Supplier<MemberTable> members, MemberTransport transport) {
    this(
        self,
        members,
        transport,
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run));
  }

  /**
   * Creates a survey with another timeout.
   *
   * @param afterTimeout runs each task when the time for a query is over
   */
  public PeerSurvey(
      long self, Supplier<MemberTable> members, MemberTransport transport, Executor afterTimeout) {
    this.self = self;
    this.members = members;
    this.transport = transport;
    this.afterTimeout = afterTimeout;
  }

  /**
   * Responds to a topic from now on.
   *
   * @param executor runs the responder; it is called on the peer event loop, and may reject work
   */
  public void serve(Topic topic, Executor executor, Responder responder) {
    services.put(topic, new Service(executor, responder));
  }

  /**
   * Returns one reply for each other member, learners included, within a second. The future never
   * fails. It may complete on the peer event loop, so continue on another thread.
   */
  public CompletableFuture<List<Reply>> askOthers(Topic topic, ByteString request) {
    var replies =
        members.get().members().stream()
            .filter(member -> member.id() != self)
            .map(member -> ask(member, topic, request))
            .toList();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(unused -> replies.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<Reply> ask(Member member, Topic topic, ByteString request) {
    if (!transport.acceptsQueries(member.id())) {
      boolean connected = transport.isConnected(member.id(), Duration.ZERO);
      return CompletableFuture.completedFuture(
          new Reply(member, connected ? Status.OLDER : Status.UNREACHABLE, ""));
    }
    if (pending.size() >= MAX_PENDING || request.size() > MAX_BODY_BYTES) {
      return CompletableFuture.completedFuture(
          new Reply(member, Status.FAILED, "too many or too large queries"));
    }
    long id = lastId.incrementAndGet();
    var reply = new CompletableFuture<Reply>();
    pending.put(id, new Pending(member, topic, reply));
    afterTimeout.execute(() -> complete(id, new Reply(member, Status.TIMED_OUT, "")));
    transport.sendQuery(
        member.id(), PeerQuery.newBuilder().setId(id).setTopic(topic).setRequest(request).build());
    return reply;
  }

  private void complete(long id, Reply reply) {
    var waiting = pending.remove(id);
    if (waiting != null) {
      waiting.reply.complete(reply);
    }
  }

  /** Handles a frame from a peer. */
  public void onQuery(long peer, PeerQuery query) {
    if (query.hasRequest()) {
      onRequest(peer, query);
      return;
    }
    var waiting = pending.get(query.getId());
    if (waiting != null && waiting.member.id() == peer && waiting.topic == query.getTopic()) {
      var status = query.hasResponse() ? Status.ANSWERED : Status.FAILED;
      complete(
          query.getId(),
          new Reply(waiting.member, status, query.getResponse(), query.getFailure()));
    }
  }

  private void onRequest(long peer, PeerQuery query) {
    var service = services.get(query.getTopic());
    if (service == null) {
      transport.sendQuery(peer, failure(query, "it is starting, or does not support the query"));
      return;
    }
    try {
      service.executor.execute(() -> transport.sendQuery(peer, respond(service, query)));
    } catch (RejectedExecutionException e) {
      transport.sendQuery(peer, failure(query, "it is busy"));
    }
  }

  private static PeerQuery respond(Service service, PeerQuery query) {
    try {
      var response = service.responder.respond(query.getRequest());
      return response.size() <= MAX_BODY_BYTES
          ? query.toBuilder().setResponse(response).build()
          : failure(query, "the response exceeds 1 MiB");
    } catch (IOException | RuntimeException e) {
      log.warn("failed to respond to a peer's query topic={}", query.getTopic(), e);
      return failure(query, "internal error; see its server log");
    }
  }

  private static PeerQuery failure(PeerQuery query, String cause) {
    return query.toBuilder().setFailure(cause).build();
  }
}
