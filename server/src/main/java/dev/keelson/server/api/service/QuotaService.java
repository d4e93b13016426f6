package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.ADMIN;

import com.google.protobuf.UnknownFieldSet;
import dev.keelson.api.command.Command;
import dev.keelson.api.keys.QuotaPatterns;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.QuotaCommand;
import dev.keelson.api.quota.QuotaDeleteRequest;
import dev.keelson.api.quota.QuotaDeleteResponse;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaListResponse;
import dev.keelson.api.quota.QuotaRule;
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
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** keelson.quota.Quota: sets, lists and deletes quotas by prefix and by client. */
record QuotaService(
    Proposals proposals,
    LinearizableReads reads,
    Supplier<QuotaRules> rules,
    LongSupplier epochMillis,
    ResponseHeaders headers) {
  private static final long MAX_TTL_SECONDS = Duration.ofDays(3_650).toSeconds();

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(QuotaGrpc.getSetMethod(), this::set).path("keelson/quota/set").needs(ADMIN),
        unary(QuotaGrpc.getListMethod(), this::list).path("keelson/quota/list").needs(ADMIN),
        unary(QuotaGrpc.getDeleteMethod(), this::delete).path("keelson/quota/delete").needs(ADMIN));
  }

  private void set(QuotaSetRequest request, CallContext call, Answer<QuotaSetResponse> answer) {
    if (isValid(() -> QuotaRules.validate(ruleOf(request)), answer)) {
      propose(
          QuotaCommand.newBuilder().setSet(ruleOf(request)),
          call,
          answer,
          done ->
              QuotaSetResponse.newBuilder()
                  .setHeader(headers.at(done.revision()))
                  .setCounting(done.counting())
                  .build());
    }
  }

  /** The rule as it is stored. */
  private QuotaRule ruleOf(QuotaSetRequest request) {
    long ttl = request.getTtlSeconds();
    if (ttl < 0 || ttl > MAX_TTL_SECONDS) {
      throw new IllegalArgumentException("invalid quota: it must expire within 10 years, or never");
    }
    long now = epochMillis.getAsLong();
    // Unknown fields would be stored, and a later release could read them as limits.
    var rule =
        request.getRule().toBuilder()
            .setUnknownFields(UnknownFieldSet.getDefaultInstance())
            .clearSetMillis()
            .setExpiresMillis(
                ttl == 0
                    ? request.getRule().getExpiresMillis()
                    : now + Duration.ofSeconds(ttl).toMillis());
    if (rule.hasClient()) {
      rule.setClient(ClientSelectors.canonical(rule.getClient())).setSetMillis(now);
    }
    return rule.build();
  }

  /** Checks first that the rule exists, so that a mistyped delete does not use feature level 2. */
  private void delete(
      QuotaDeleteRequest request, CallContext call, Answer<QuotaDeleteResponse> answer) {
    var change = QuotaCommand.newBuilder();
    Runnable parse =
        request.hasClient()
            ? () -> change.setDeleteClient(ClientSelectors.canonical(request.getClient()))
            : () -> change.setDelete(QuotaPatterns.parse(request.getPattern()).toString());
    if (isValid(parse, answer)) {
      proposals.replica().awaitReadIndex(call.then(answer, unused -> delete(change, call, answer)));
    }
  }

  private void delete(
      QuotaCommand.Builder change, CallContext call, Answer<QuotaDeleteResponse> answer) {
    boolean ofClient = change.hasDeleteClient();
    if ((ofClient ? rules.get().clients() : rules.get().all())
        .stream()
            .noneMatch(
                rule ->
                    rule.getPattern().equals(change.getDelete())
                        && rule.getClient().equals(change.getDeleteClient()))) {
      var missing =
          ofClient
              ? QuotaCommands.notFound(change.getDeleteClient())
              : QuotaCommands.notFound(change.getDelete());
      answer.fail(missing.code(), missing.message());
      return;
    }
    propose(
        change,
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
                    .addAllClientQuotas(
                        QuotaReport.ofClients(view.content(), epochMillis.getAsLong()))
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
