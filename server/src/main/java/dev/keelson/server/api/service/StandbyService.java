package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.COMMAND;
import static dev.keelson.server.api.call.Right.USER;

import dev.keelson.api.command.Command;
import dev.keelson.api.migration.GetStateRequest;
import dev.keelson.api.migration.MigrationGrpc;
import dev.keelson.api.migration.MigrationState;
import dev.keelson.api.migration.StateResponse;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.StandbyRegister;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Reads and changes the cluster's role in a migration. */
record StandbyService(
    Proposals proposals,
    LinearizableReads reads,
    ResponseHeaders headers,
    LongSupplier epochMillis) {
  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(MigrationGrpc.getGetStateMethod(), this::get).needs(USER),
        unary(MigrationGrpc.getSetStateMethod(), this::set).needs(COMMAND));
  }

  private void get(GetStateRequest request, CallContext call, Answer<StateResponse> answer) {
    Consumer<ReadView> respond =
        view ->
            answer.success(
                response(view.revision(), StandbyRegister.of(view.content())).toBuilder()
                    .setProgress(StandbyRegister.progressOf(view.content()))
                    .build());
    reads.begin(call, answer, () -> call.read(CallContext.Extent.RANGE, respond));
  }

  private void set(MigrationState state, CallContext call, Answer<StateResponse> answer) {
    var stamped = state.toBuilder();
    if (state.hasProgress()) {
      stamped.getProgressBuilder().setTimeMillis(epochMillis.getAsLong());
    }
    proposals.propose(
        Command.newBuilder().setMigration(stamped),
        call,
        answer,
        ApplyResult.MigrationDone.class,
        done -> answer.success(response(done.revision(), done.state())));
  }

  private StateResponse response(long revision, MigrationState state) {
    return StateResponse.newBuilder().setHeader(headers.at(revision)).setState(state).build();
  }
}
