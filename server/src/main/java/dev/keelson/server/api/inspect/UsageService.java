package dev.keelson.server.api.inspect;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.peer.PeerQuery.Topic;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.usage.ClientsRequest;
import dev.keelson.api.usage.ClientsResponse;
import dev.keelson.api.usage.MemberLoad;
import dev.keelson.api.usage.UsageCursor;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.api.usage.UsageResponse;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.Right;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.maintenance.usage.LoadReport;
import dev.keelson.server.maintenance.usage.MemberUsage;
import dev.keelson.server.maintenance.usage.SpaceQuery;
import dev.keelson.server.replication.PeerSurvey.Reply;
import dev.keelson.server.replication.PeerSurvey.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Inspect.Usage and Inspect.Clients. Thread-safe. */
public final class UsageService {
  private static final int MAX_QUEUED = 32;

  private final InspectCalls inspect;
  private final MemberUsage usage;
  private final Supplier<MemberTable> members;
  private final Supplier<ResponseHeader> header;
  private final Clock clock;

  /**
   * The Inspect thread has a low priority, and would starve just when the load is of interest. This
   * one never reads the store, and exits when it is idle.
   */
  private final Executor loadThread =
      new ThreadPool(
          0,
          1,
          Duration.ofSeconds(10),
          new ArrayBlockingQueue<>(MAX_QUEUED),
          Thread.ofPlatform().daemon().name("keelson-load").factory());

  /** Also starts to respond to the other members' queries for this member's load. */
  public UsageService(
      InspectCalls inspect,
      MemberUsage usage,
      Supplier<MemberTable> members,
      Supplier<ResponseHeader> header,
      Clock clock) {
    this.inspect = inspect;
    this.usage = usage;
    this.members = members;
    this.header = header;
    this.clock = clock;
    usage
        .survey()
        .serve(
            Topic.CLIENTS,
            loadThread,
            body ->
                usage
                    .load()
                    .report(clock.nanoTime(), ClientsRequest.parseFrom(body))
                    .toByteString());
  }

  public List<ApiMethod<?, ?>> methods() {
    return List.of(
        inspect.reading(
            InspectGrpc.getUsageMethod(),
            request -> !request.getCached() && request.getCursor().isEmpty(),
            this::space),
        InspectCalls.declare(InspectGrpc.getClientsMethod(), Right.ADMIN, this::clients));
  }

  private UsageResponse space(UsageRequest request, Inspection on) {
    var readable = on.readable();
    var reader =
        new SpaceQuery.Reader(
            on.header().getMemberId(),
            on.view(),
            readable.requireSome(Bytes.wrap(request.getPrefix().toByteArray())),
            readable.coversPrefix(Bytes.EMPTY),
            on.budget()::isSpent);
    var query = new SpaceQuery(usage.space(), request, reader);
    return query.respond(cursorOf(request)).setHeader(on.header()).build();
  }

  private static Optional<UsageCursor> cursorOf(UsageRequest request) {
    if (request.getCursor().isEmpty()) {
      return Optional.empty();
    }
    try {
      var cursor = UsageCursor.parseFrom(request.getCursor());
      if (isOfPrefix(cursor, request.getPrefix())) {
        return Optional.of(cursor);
      }
    } catch (InvalidProtocolBufferException e) {
      // Reported below, like the cursor of another prefix.
    }
    throw InspectException.invalid(
        "invalid cursor: use the cursor of the previous response for the same prefix");
  }

  /** The response has the growth of each row, so no row may be outside the permitted prefix. */
  private static boolean isOfPrefix(UsageCursor cursor, ByteString prefix) {
    var counted = cursor.getCounted();
    return cursor.hasCounted()
        && counted.getTotal().getPrefix().equals(prefix)
        && counted.getChildrenList().stream().allMatch(row -> row.getPrefix().startsWith(prefix))
        && (!cursor.hasOpenChild() || cursor.getOpenChild().getPrefix().startsWith(prefix));
  }

  private void clients(ClientsRequest request, CallContext call, Answer<ClientsResponse> answer) {
    // A row that is small on each member may be among the largest in the sum.
    var everyRow = request.toBuilder().setLimit(LoadReport.MAX_ROWS).build();
    var merged =
        usage
            .survey()
            .askOthers(Topic.CLIENTS, everyRow.toByteString())
            .thenApplyAsync(replies -> merge(request, everyRow, replies), loadThread);
    call.whenComplete(merged, (response, failure) -> end(answer, response, failure));
  }

  private static void end(
      Answer<ClientsResponse> answer, ClientsResponse response, @Nullable Throwable failure) {
    if (failure == null) {
      answer.success(response);
    } else if (failure.getCause() instanceof RejectedExecutionException) {
      answer.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    } else {
      throw new IllegalStateException("failed to merge the load of the members", failure);
    }
  }

  private ClientsResponse merge(
      ClientsRequest request, ClientsRequest everyRow, List<Reply> replies) {
    var report = new LoadReport();
    var rows = new ArrayList<MemberLoad>();
    long self = header.get().getMemberId();
    var own = usage.load().report(clock.nanoTime(), everyRow);
    String name = members.get().find(self).map(Member::nameOrId).orElse(Long.toHexString(self));
    report.add(name, own);
    rows.add(MemberLoad.newBuilder().setId(self).setName(name).setLoad(own.getTotal()).build());
    replies.forEach(reply -> rows.add(add(reply, report)));
    rows.sort(Comparator.comparing(MemberLoad::getName));
    return report
        .response(request)
        .setHeader(header.get())
        .setWindowMillis(own.getWindowMillis())
        .addAllMembers(rows)
        .build();
  }

  private static MemberLoad add(Reply reply, LoadReport report) {
    var row = MemberLoad.newBuilder().setId(reply.member().id()).setName(reply.member().nameOrId());
    if (reply.status() != Status.ANSWERED) {
      return row.setMissing(reply.problem()).build();
    }
    try {
      var part = ClientsResponse.parseFrom(reply.body());
      report.add(row.getName(), part);
      return row.setLoad(part.getTotal()).build();
    } catch (InvalidProtocolBufferException e) {
      return row.setMissing("sent an invalid response").build();
    }
  }
}
