package dev.keelson.server.api.inspect;

import com.google.protobuf.ByteString;
import dev.keelson.api.console.LeasesRequest;
import dev.keelson.api.console.LeasesResponse;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.Right;
import dev.keelson.server.lease.LeaseTime;
import dev.keelson.server.lease.Leases;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.support.values.ValueDecoder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * {@code Inspect.Leases}: leases from this member's store, with the times that the leader counts.
 */
public record LeasesCall(
    InspectCalls inspect, Leases leases, BooleanSupplier hasLeader, List<String> maskedPrefixes) {
  private static final long UNKNOWN = -1;

  public List<ApiMethod<?, ?>> methods() {
    return List.of(InspectCalls.declare(InspectGrpc.getLeasesMethod(), Right.KEYS, this::list));
  }

  private void list(LeasesRequest request, CallContext call, Answer<LeasesResponse> answer) {
    var withTimes =
        new Answer<LeasePage>() {
          @Override
          public void success(LeasePage page) {
            if (page.isComplete()) {
              addTimes(page.response(), call, answer);
            } else { // behind the calls that are waiting for the Inspect thread
              call.resume(() -> inspect.read(call, this, page::resume));
            }
          }

          @Override
          public void fail(StatusCode code, String message) {
            answer.fail(code, message);
          }
        };
    var values = new ValueDecoder(maskedPrefixes.stream().map(ByteString::copyFromUtf8).toList());
    inspect.read(
        call,
        withTimes,
        inspection -> {
          var page = LeasePage.read(request, inspection, values);
          page.response().setTotal(inspection.session().isAdmin() ? leases.stats().leases() : 0);
          return page;
        });
  }

  /** The lease thread sends all questions to the leader in one frame. */
  private void addTimes(
      LeasesResponse.Builder page, CallContext call, Answer<LeasesResponse> answer) {
    if (!hasLeader.getAsBoolean()) {
      answer.success(page.setNoLeader(true).build());
      return;
    }
    var times = page.getLeasesList().stream().map(lease -> remaining(lease.getId())).toList();
    Runnable respond =
        () -> {
          for (int i = 0; i < times.size(); i++) {
            page.getLeasesBuilder(i).setRemainingSeconds(times.get(i).getNow(UNKNOWN));
          }
          answer.success(page.build());
        };
    var all =
        CompletableFuture.allOf(times.toArray(CompletableFuture<?>[]::new))
            .orTimeout(1, TimeUnit.SECONDS);
    call.whenComplete(all, (unused, ignored) -> respond.run());
  }

  private CompletableFuture<Long> remaining(long id) {
    var seconds = new CompletableFuture<Long>();
    leases.timeToLive(
        id,
        outcome ->
            seconds.complete(
                switch (outcome) {
                  case Outcome.Success<LeaseTime>(var time) ->
                      time instanceof LeaseTime.Living living
                          ? Math.max(0, living.ttlSeconds())
                          : 0;
                  case Outcome.Failure<LeaseTime> unused -> UNKNOWN;
                }));
    return seconds;
  }
}
