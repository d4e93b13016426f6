package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.cli.ctl.Advertised;
import dev.keelson.cli.ctl.AnonymousCheck;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Failures;
import dev.keelson.cli.ctl.PortProbe;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Stream;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.OverloadedException;
import dev.keelson.client.RawCalls;
import dev.keelson.client.SpaceExceededException;
import dev.keelson.client.UnavailableException;
import dev.keelson.client.UnsupportedException;
import io.grpc.MethodDescriptor;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The calls of a migration to the cluster of a session. */
final class ClusterCalls implements Cluster, Addresses {
  /** While these wait, others are copied. Each may hold as much as a request. */
  private static final int MESSAGES_AHEAD = 32;

  private final Session session;
  private final RawCalls calls;
  private final String name;

  /**
   * @param name "old" or "new", for messages
   */
  ClusterCalls(Session session, String name) throws CtlException {
    this.name = name;
    this.session = session;
    this.calls = session.client().raw();
  }

  @Override
  public <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request) {
    return translated(calls.read(method, request));
  }

  @Override
  public <Q, R> CompletableFuture<R> change(MethodDescriptor<Q, R> method, Q request) {
    return translated(calls.change(method, request));
  }

  private <R> CompletableFuture<R> translated(CompletableFuture<R> answer) {
    var translated = new CompletableFuture<R>();
    var _ =
        answer.whenComplete(
            (value, failure) -> {
              if (failure == null) {
                translated.complete(value);
              } else {
                translated.completeExceptionally(translated(failure));
              }
            });
    return translated;
  }

  private Throwable translated(Throwable failure) {
    if (!(failure instanceof KeelsonException known)) {
      return failure;
    }
    boolean passing =
        switch (known) {
          case SpaceExceededException _ -> false;
          case IndefiniteException _, UnavailableException _, OverloadedException _ -> true;
          default -> false;
        };
    String line = known instanceof IndefiniteException ? known.getMessage() : session.line(known);
    String advice =
        known instanceof AccessDeniedException ? "; migrate needs a user with the role root" : "";
    return new CallFailedException(
        passing,
        known instanceof UnsupportedException,
        "%s (%s cluster)%s".formatted(line, name, advice));
  }

  /** Opens a stream, for which there may be no token. */
  static <Q, R> Stream<Q, R> open(RawCalls calls, MethodDescriptor<Q, R> method) {
    try {
      return Stream.ahead(calls, method, MESSAGES_AHEAD);
    } catch (UnavailableException e) {
      throw new CallFailedException(true, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public PortProbe probe(String url) {
    return PortProbe.of(url);
  }

  @Override
  public OptionalLong memberAt(String url, long clusterId) {
    try (var one = session.at(new Advertised(url, Member.getDefaultInstance(), clusterId))) {
      var members = MemberListRequest.getDefaultInstance();
      return OptionalLong.of(
          one.readLocally(ClusterGrpc.getMemberListMethod(), members).getHeader().getMemberId());
    } catch (CtlException | KeelsonException e) {
      return OptionalLong.empty();
    }
  }

  @Override
  public boolean isOtherCluster(String url, long clusterId) {
    try (var one = session.at(List.of(url))) {
      return AnonymousCheck.isOfOtherCluster(one, clusterId);
    } catch (CtlException | KeelsonException e) {
      return false;
    }
  }

  @Override
  public List<String> endpoints() {
    return session.settings().endpoints();
  }

  @Override
  public ChangeFeed changes(long from) {
    return new SourceChanges(session, calls, from);
  }

  @Override
  public Map<Long, Long> renew(Collection<Long> leases) throws InterruptedException {
    var renewed = new HashMap<Long, Long>();
    try (var stream = open(calls, LeaseGrpc.getLeaseKeepAliveMethod())) {
      for (long lease : leases) {
        stream.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      }
      while (renewed.size() < leases.size()) {
        LeaseKeepAliveResponse answer =
            stream
                .next(session.settings().commandTimeout())
                .orElseThrow(() -> new CallFailedException(true, Failures.TOO_LATE));
        var _ = renewed.put(answer.getID(), answer.getTTL());
      }
      return renewed;
    } catch (Stream.Ended e) {
      if (renewed.isEmpty()) {
        throw new CallFailedException(true, String.valueOf(e.getMessage()));
      }
      return renewed; // the others come again
    }
  }
}
