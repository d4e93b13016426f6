package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.Advertised;
import dev.keelson.cli.ctl.AnonymousCheck;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Endpoints;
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
import dev.keelson.etcd.bolt.OpenFile;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.etcd.store.StoreState;
import dev.keelson.machine.disk.UnlinkedFile;
import dev.keelson.server.backup.Scratch;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The calls of a migration to the cluster of a session. */
final class ClusterCalls implements Cluster, Addresses {
  /** While these wait, others are copied. Each may hold as much as a request. */
  private static final int MESSAGES_AHEAD = 32;

  /** A member reads its whole store before it sends the first bytes. */
  private static final Duration SNAPSHOT_SILENCE = Duration.ofMinutes(30);

  private final Path scratch;
  private final Session session;
  private final RawCalls fallback;
  private final String name;
  private volatile RawCalls calls;

  /**
   * @param fallback takes over once the cluster refuses the password of {@code session}
   * @param name "old" or "new", for messages
   * @param scratch the directory for a temporary snapshot
   */
  ClusterCalls(Session session, Session fallback, String name, Path scratch) throws CtlException {
    this.scratch = scratch;
    this.name = name;
    this.session = session;
    this.calls = session.client().raw();
    this.fallback = fallback.equals(session) ? calls : fallback.client().raw();
  }

  @Override
  public <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request) {
    return send(method, raw -> raw.read(method, request));
  }

  @Override
  public <Q, R> CompletableFuture<R> change(MethodDescriptor<Q, R> method, Q request) {
    return send(method, raw -> raw.change(method, request));
  }

  @Override
  public String disarmCommand() {
    return session.followUp().at(endpoints()).in("`keelson alarm disarm`");
  }

  private <R> CompletableFuture<R> send(
      MethodDescriptor<?, R> method, Function<RawCalls, CompletableFuture<R>> call) {
    RawCalls used = calls;
    // An explicit login is not that of the session.
    boolean logsIn = method.equals(AuthGrpc.getAuthenticateMethod());
    return call.apply(used)
        .exceptionallyCompose(
            failure ->
                !logsIn && fallsBack(used, failure)
                    ? send(method, call)
                    : CompletableFuture.failedFuture(translated(failure)));
  }

  /** A call whose login has failed was not executed, so it can be repeated. */
  private boolean fallsBack(RawCalls used, Throwable failure) {
    if (used.equals(fallback) || !EtcdError.AUTH_FAILED.message().equals(failure.getMessage())) {
      return false;
    }
    calls = fallback;
    return true;
  }

  private <Q, R> Stream<Q, R> open(MethodDescriptor<Q, R> method) {
    RawCalls used = calls;
    try {
      return open(used, method);
    } catch (AccessDeniedException e) {
      if (!fallsBack(used, e)) {
        throw e;
      }
      return open(method);
    }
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
        known instanceof AccessDeniedException
            ? "; migrate needs a user with the role root (--user, or --dest-user if the new cluster"
                + " has another password)"
            : "";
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
    var members = MemberListRequest.getDefaultInstance();
    return askMember(
        url,
        clusterId,
        (_, one) ->
            one.readLocally(ClusterGrpc.getMemberListMethod(), members).getHeader().getMemberId());
  }

  @Override
  public OptionalLong revisionAt(String url, long clusterId) {
    var status = StatusRequest.getDefaultInstance();
    return askMember(
        url,
        clusterId,
        (_, one) ->
            one.readLocally(MaintenanceGrpc.getStatusMethod(), status).getHeader().getRevision());
  }

  private OptionalLong askMember(String url, long clusterId, Endpoints.Question<Long> question) {
    try (var one = session.at(new Advertised(url, Member.getDefaultInstance(), clusterId))) {
      return OptionalLong.of(question.of(url, one));
    } catch (CtlException | KeelsonException e) {
      return OptionalLong.empty();
    }
  }

  @Override
  public StoreState snapshotState() throws InterruptedException, MigrationException {
    var directory = Files.isWritable(scratch) ? scratch : Scratch.path();
    try (var channel = UnlinkedFile.create(directory, "keelson-snapshot");
        var file = new OpenFile(Path.of("snapshot"), channel)) {
      receiveSnapshot(Channels.newOutputStream(channel));
      SnapshotDigest.check(file, file.content());
      try (var store = EtcdStore.open(file)) {
        return store.state();
      }
    } catch (IOException e) {
      throw new MigrationException(
          ("failed to compare passwords, which needs disk space for a snapshot of the %s"
                  + " cluster in %s: %s")
              .formatted(name, directory, e.getMessage()));
    }
  }

  private void receiveSnapshot(OutputStream out) throws IOException, InterruptedException {
    try (var stream = open(MaintenanceGrpc.getSnapshotMethod())) {
      stream.sendLast(SnapshotRequest.getDefaultInstance());
      while (true) {
        stream
            .next(SNAPSHOT_SILENCE)
            .orElseThrow(() -> new CallFailedException(true, Failures.TOO_LATE))
            .getBlob()
            .writeTo(out);
      }
    } catch (Stream.Ended e) {
      if (!e.status().isOk()) {
        throw new CallFailedException(
            true,
            "failed to read a snapshot of the %s cluster: %s".formatted(name, e.getMessage()));
      }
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
    try (var stream = open(LeaseGrpc.getLeaseKeepAliveMethod())) {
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
