package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.ADMIN;

import com.google.protobuf.UnknownFieldSet;
import dev.keelson.api.command.Command;
import dev.keelson.api.keys.QuotaPatterns;
import dev.keelson.api.quota.QuotaCommand;
import dev.keelson.api.quota.QuotaDeleteRequest;
import dev.keelson.api.quota.QuotaDeleteResponse;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaListResponse;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.api.quota.QuotaSetResponse;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.QuotaCommands;
import dev.keelson.server.state.quota.QuotaReport;
import dev.keelson.server.state.quota.QuotaRules;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** keelson.quota.Quota: sets, lists and deletes quotas by prefix. */
record QuotaService(
    Proposals proposals,
    LinearizableReads reads,
    Supplier<QuotaRules> rules,
    ResponseHeaders headers) {
  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(QuotaGrpc.getSetMethod(), this::set).path("keelson/quota/set").needs(ADMIN),
        unary(QuotaGrpc.getListMethod(), this::list).path("keelson/quota/list").needs(ADMIN),
        unary(QuotaGrpc.getDeleteMethod(), this::delete).path("keelson/quota/delete").needs(ADMIN));
  }

  private void set(QuotaSetRequest request, CallContext call, Answer<QuotaSetResponse> answer) {
    // Unknown fields would be stored, and a later release could read them as limits.
    var rule =
        request.getRule().toBuilder()
            .setUnknownFields(UnknownFieldSet.getDefaultInstance())
            .build();
    if (isValid(() -> QuotaRules.validate(rule), answer)) {
      propose(
          QuotaCommand.newBuilder().setSet(rule),
          call,
          answer,
          done ->
              QuotaSetResponse.newBuilder()
                  .setHeader(headers.at(done.revision()))
                  .setCounting(done.counting())
                  .build());
    }
  }

  /** Checks first that the rule exists, so that a mistyped delete does not use feature level 2. */
  private void delete(
      QuotaDeleteRequest request, CallContext call, Answer<QuotaDeleteResponse> answer) {
    String pattern = request.getPattern();
    if (isValid(() -> QuotaPatterns.parse(pattern), answer)) {
      proposals
          .replica()
          .awaitReadIndex(call.then(answer, unused -> delete(pattern, call, answer)));
    }
  }

  private void delete(String pattern, CallContext call, Answer<QuotaDeleteResponse> answer) {
    if (rules.get().all().stream().noneMatch(rule -> rule.getPattern().equals(pattern))) {
      var missing = QuotaCommands.notFound(pattern);
      answer.fail(missing.code(), missing.message());
      return;
    }
    propose(
        QuotaCommand.newBuilder().setDelete(pattern),
        call,
        answer,
        done ->
            QuotaDeleteResponse.newBuilder()
                .setHeader(headers.at(done.revision()))
                .setCounting(done.counting())
                .build());
  }

  private void list(QuotaListRequest request, CallContext call, Answer<QuotaListResponse> answer) {
    if (request.getMaxPrefixes() < 0) {
      answer.fail(StatusCode.INVALID_ARGUMENT, "etcdserver: max_prefixes must not be negative");
      return;
    }
    int maxPrefixes = request.getMaxPrefixes() == 0 ? Integer.MAX_VALUE : request.getMaxPrefixes();
    Consumer<ReadView> read =
        view ->
            answer.success(
                QuotaListResponse.newBuilder()
                    .setHeader(headers.at(view.revision()))
                    .addAllQuotas(QuotaReport.of(view.content(), maxPrefixes))
                    .build());
    reads.begin(call, answer, () -> call.read(CallContext.Extent.RANGE, read));
  }

  private <R> void propose(
      QuotaCommand.Builder change,
      CallContext call,
      Answer<R> answer,
      Function<ApplyResult.QuotaDone, R> response) {
    proposals.propose(
        Command.newBuilder().setQuota(change),
        call,
        answer,
        ApplyResult.QuotaDone.class,
        done -> answer.success(response.apply(done)));
  }

  private static boolean isValid(Runnable validation, Answer<?> answer) {
    try {
      validation.run();
      return true;
    } catch (IllegalArgumentException e) {
      answer.fail(StatusCode.INVALID_ARGUMENT, "etcdserver: " + e.getMessage());
      return false;
    }
  }
}
