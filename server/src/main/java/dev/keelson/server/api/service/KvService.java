package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.stream;
import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.COMMAND;
import static dev.keelson.server.api.call.Right.KEYS;

import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.CompactionResponse;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.Access.ReadGuard;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.AnswerSource;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.RequestChecks;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.Charge;
import dev.keelson.server.state.apply.CommandAccess;
import dev.keelson.server.state.apply.TxnEvaluator;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** etcdserverpb.KV: reads from the local store behind the read index, writes through the log. */
final class KvService {
  private final Proposals proposals;
  private final LinearizableReads reads;
  private final Access access;
  private final OutOfSpace space;
  private final PhysicalCompaction compaction;
  private final ResponseHeaders headers;
  private final TxnValidator txnValidator;
  private final RangeStream rangeStream;
  private final BooleanSupplier isStandby;

  KvService(
      Proposals proposals,
      LinearizableReads reads,
      Access access,
      OutOfSpace space,
      PhysicalCompaction compaction,
      ResponseHeaders headers,
      TxnValidator txnValidator,
      RangeStream rangeStream,
      BooleanSupplier isStandby) {
    this.isStandby = isStandby;
    this.proposals = proposals;
    this.reads = reads;
    this.access = access;
    this.space = space;
    this.compaction = compaction;
    this.headers = headers;
    this.txnValidator = txnValidator;
    this.rangeStream = rangeStream;
  }

  RateGate rates() {
    return proposals.rates();
  }

  /** Up to date after a read index. */
  boolean isStandby() {
    return isStandby.getAsBoolean();
  }

  Access access() {
    return access;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(
                KVGrpc.getRangeMethod(),
                RangeRequest::getSerializable,
                this::range,
                RangeAnswer.MARSHALLER,
                this::encodedRange)
            .path("kv/range")
            .needs(KEYS),
        stream(
                KVGrpc.getRangeStreamMethod(),
                sink -> rangeStream.open(sink, RangeStreamAnswer::message),
                RangeStreamAnswer.MARSHALLER,
                sink -> rangeStream.open(sink, Function.identity()))
            .needs(KEYS),
        unary(KVGrpc.getPutMethod(), this::put).path("kv/put").needs(COMMAND),
        unary(KVGrpc.getDeleteRangeMethod(), this::deleteRange)
            .path("kv/deleterange")
            .needs(COMMAND),
        unary(KVGrpc.getTxnMethod(), this::clientTxn).path("kv/txn").needs(COMMAND),
        unary(KVGrpc.getCompactMethod(), this::compact).path("kv/compaction").needs(COMMAND));
  }

  void range(RangeRequest request, CallContext call, Answer<RangeResponse> answer) {
    BiFunction<RangeOutcome.Found, ResponseHeader, RangeResponse> form =
        (found, header) -> WireKeyValues.responseOf(found).setHeader(header).build();
    Consumer<ReadView> read = view -> range(WireKeyValues.queryOf(request), view, answer, form);
    range(request, call, answer, guard -> call.read(extentOf(request), guard.of(read)));
  }

  private void encodedRange(RangeRequest request, CallContext call, Answer<RangeAnswer> answer) {
    Consumer<ReadView> read =
        view -> range(WireKeyValues.queryOf(request), view, answer, RangeAnswer::of);
    AnswerSource.Opener opener =
        resources -> StreamedRanges.ofRange(request, headers, resources, answer);
    range(
        request,
        call,
        answer,
        guard -> {
          if (extentOf(request) == Extent.POINT) {
            call.read(Extent.POINT, guard.of(read));
          } else {
            call.stream(guard.ofSource(opener));
          }
        });
  }

  private static Extent extentOf(RangeRequest request) {
    return request.getRangeEnd().isEmpty() ? Extent.POINT : Extent.RANGE;
  }

  private void range(
      RangeRequest request, CallContext call, Answer<?> answer, Consumer<ReadGuard> read) {
    var error = RequestChecks.ofRange(request);
    if (error.isPresent()) {
      answer.fail(error.get());
      return;
    }
    read(
        request,
        request.getSerializable(),
        session -> mayRead(request, session),
        call,
        answer,
        read);
  }

  private static Optional<EtcdError> mayRead(RangeRequest request, AuthSession session) {
    return session
        .keyPermissions()
        .mayRead(WireBytes.of(request.getKey()), WireBytes.of(request.getRangeEnd()));
  }

  private <A> void range(
      RangeQuery query,
      ReadView view,
      Answer<A> answer,
      BiFunction<RangeOutcome.Found, ResponseHeader, A> form) {
    switch (view.range(query)) {
      case RangeOutcome.Found found ->
          answer.success(form.apply(found, headers.at(view.revision())));
      case RangeOutcome.Compacted unused -> answer.fail(EtcdError.COMPACTED);
      case RangeOutcome.Future unused -> answer.fail(EtcdError.FUTURE_REV);
    }
  }

  /** Begins a range or a read-only transaction. R16, R17; P4: rights are checked last. */
  private void read(
      Object request,
      boolean serializable,
      Function<AuthSession, Optional<EtcdError>> check,
      CallContext call,
      Answer<?> answer,
      Consumer<ReadGuard> read) {
    Runnable begin =
        () ->
            access.requireToRead(
                check,
                call,
                answer,
                guard ->
                    proposals.rates().read(request, call, answer::fail, () -> read.accept(guard)));
    if (serializable) {
      reads.replica().servesSerializableRead();
      begin.run();
    } else {
      reads.begin(call, answer, begin);
    }
  }

  void put(PutRequest request, CallContext call, Answer<PutResponse> answer) {
    if (space.refuses(Charge.of(request), call, answer)) { // before all else (P3)
      return;
    }
    if (request.getPrevKv() && !call.hasResultMemory()) { // once it is done it must be answered
      answer.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      return;
    }
    var error = RequestChecks.ofPut(request);
    if (error.isPresent()) {
      answer.fail(error.get());
      return;
    }
    proposals.propose(
        Command.newBuilder().setPut(request),
        call,
        answer,
        ApplyResult.PutDone.class,
        done -> {
          var response = PutResponse.newBuilder().setHeader(headers.at(done.revision()));
          done.previous().forEach(kv -> response.setPrevKv(WireKeyValues.of(kv)));
          answer.success(response.build());
        });
  }

  void deleteRange(
      DeleteRangeRequest request, CallContext call, Answer<DeleteRangeResponse> answer) {
    var error = RequestChecks.ofDeleteRange(request);
    if (error.isPresent()) {
      answer.fail(error.get());
      return;
    }
    proposals.propose(
        Command.newBuilder().setDeleteRange(request),
        call,
        answer,
        ApplyResult.DeleteDone.class,
        done ->
            answer.success(
                WireKeyValues.responseOf(done.deleted(), done.previous())
                    .setHeader(headers.at(done.revision()))
                    .build()));
  }

  /** For other services, which use the response themselves. */
  void txn(TxnRequest request, CallContext call, Answer<TxnResponse> answer) {
    txn(request, call, answer, Optional.empty());
  }

  /** Takes back a write of this call, even if its caller's token or permission is gone by now. */
  void retract(TxnRequest request, CallContext call, Answer<?> answer) {
    proposals.proposeAsMember(Command.newBuilder().setTxn(request), call, answer);
  }

  private void clientTxn(TxnRequest request, CallContext call, Answer<TxnResponse> answer) {
    txn(
        request,
        call,
        answer,
        Optional.of(resources -> StreamedRanges.ofTxn(request, headers, resources, answer)));
  }

  private void txn(
      TxnRequest request,
      CallContext call,
      Answer<TxnResponse> answer,
      Optional<AnswerSource.Opener> streamed) {
    if (space.refuses(Charge.of(request), call, answer)) {
      return;
    }
    var error = txnValidator.firstError(request);
    if (error.isPresent()) {
      answer.fail(error.get());
    } else if (TxnShape.isReadOnly(request)) {
      read(
          request,
          TxnShape.isSerializable(request),
          session -> CommandAccess.ofReadOnly(request, session.state(), session.caller()),
          call,
          answer,
          guard -> {
            // Clients compare a key to check that they still hold a lock.
            if (request.getCompareCount() > 0 && isStandby() && !proposals.onStandby()) {
              answer.fail(EtcdError.NOT_OWNER);
              return;
            }
            var extent = TxnShape.extentOf(request);
            var read = guard.of(view -> evaluate(request, view, answer));
            streamed.ifPresentOrElse(
                opener -> call.readOrStream(extent, read, guard.ofSource(opener)),
                () -> call.read(extent, read));
          });
    } else {
      proposals.propose(
          Command.newBuilder().setTxn(request),
          call,
          answer,
          ApplyResult.TxnDone.class,
          done -> answer.success(responseOf(done)));
    }
  }

  private void evaluate(TxnRequest request, ReadView view, Answer<TxnResponse> answer) {
    var result = TxnEvaluator.evaluateReadOnly(view, request);
    if (result instanceof ApplyResult.Refused(var error)) {
      answer.fail(error);
    } else {
      answer.success(responseOf(Proposals.expect(ApplyResult.TxnDone.class, result)));
    }
  }

  private TxnResponse responseOf(ApplyResult.TxnDone done) {
    return done.response().toBuilder().setHeader(headers.at(done.revision())).build();
  }

  void compact(CompactionRequest request, CallContext call, Answer<CompactionResponse> answer) {
    proposals.propose(
        Command.newBuilder().setCompaction(request),
        call,
        answer,
        result -> {
          if (request.getPhysical() && waitsForRemoval(result)) {
            Consumer<Runnable> resume = call.callback(Runnable::run);
            compaction.await(
                request.getRevision(),
                () -> resume.accept(() -> answerCompaction(result, answer)),
                () -> resume.accept(() -> answer.fail(EtcdError.PHYSICAL_COMPACTION_FAILED)));
          } else {
            answerCompaction(result, answer);
          }
        });
  }

  /** C4: also one that comes too late waits for the removal under way, and is refused then. */
  private static boolean waitsForRemoval(ApplyResult result) {
    return !(result instanceof ApplyResult.Refused(var error)) || error == EtcdError.COMPACTED;
  }

  private void answerCompaction(ApplyResult result, Answer<CompactionResponse> answer) {
    if (result instanceof ApplyResult.Refused(var error)) {
      answer.fail(error);
      return;
    }
    var done = Proposals.expect(ApplyResult.CompactionDone.class, result);
    answer.success(CompactionResponse.newBuilder().setHeader(headers.at(done.revision())).build());
  }
}
