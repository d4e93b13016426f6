package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.USER;

import dev.keelson.api.migration.MigrationState;
import dev.keelson.api.status.StatusCode;
import dev.keelson.api.timeline.CurrentTimelineRequest;
import dev.keelson.api.timeline.CurrentTimelineResponse;
import dev.keelson.api.timeline.TimelineGrpc;
import dev.keelson.api.timeline.TimelineInfo;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.state.apply.StandbyRegister;
import dev.keelson.server.state.timeline.StoreTimeline;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;

/** keelson.timeline.Timeline: reports the ID of the store's timeline with its revision. */
record TimelineService(LinearizableReads reads, ResponseHeaders headers) {
  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(TimelineGrpc.getCurrentMethod(), this::current).path("keelson/timeline").needs(USER));
  }

  private void current(
      CurrentTimelineRequest request, CallContext call, Answer<CurrentTimelineResponse> answer) {
    reads.begin(
        call, answer, () -> call.read(CallContext.Extent.RANGE, view -> respond(view, answer)));
  }

  private void respond(ReadView view, Answer<CurrentTimelineResponse> answer) {
    var timeline = StoreTimeline.of(view.content());
    if (timeline.awaitsId()) {
      // An empty ID would hide a restore. Each member proposes a command when it starts.
      answer.fail(StatusCode.UNAVAILABLE, "etcdserver: the timeline has no ID yet");
      return;
    }
    var response =
        CurrentTimelineResponse.newBuilder()
            .setHeader(headers.at(view.revision()))
            .setId(timeline.origin().getId())
            .setCause(timeline.origin().getCause());
    var migration = StandbyRegister.of(view.content());
    if (migration.getRole() == MigrationState.Role.PROMOTED
        && !migration.getForced()
        && response.getCause() != TimelineInfo.Cause.RECOVERY) {
      response
          .setSourceClusterId(migration.getSourceClusterId())
          .setSourceTimeline(migration.getSourceTimeline());
    }
    answer.success(response.build());
  }
}
