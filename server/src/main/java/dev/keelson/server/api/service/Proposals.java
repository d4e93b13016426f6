package dev.keelson.server.api.service;

import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.fair.WriteQueue;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.AlarmGate;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.journal.CommandWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Proposes the commands of clients, signed with their callers. What is too large, or forbidden by
 * an alarm, is refused before it is in the log.
 *
 * @param alarms as of the last applied entry
 * @param onStandby whether the commands come from a migration
 */
record Proposals(
    Replica replica,
    WriteQueue writes,
    RateGate rates,
    Access access,
    RequestLimit limit,
    Supplier<List<AlarmMember>> alarms,
    OutOfSpace space,
    boolean onStandby) {
  Proposals forStandby() {
    return new Proposals(replica, writes, rates, access, limit, alarms, space, true);
  }

  /** Goes on with the result of a command; answers why it was refused. */
  <T extends ApplyResult> void propose(
      Command.Builder command,
      CallContext call,
      Answer<?> answer,
      Class<T> kind,
      Consumer<T> applied) {
    propose(
        command,
        call,
        answer,
        result -> {
          if (result instanceof ApplyResult.Refused(var error)) {
            space.refuse(error, call, answer);
          } else if (result instanceof ApplyResult.Rejected(var code, var message)) {
            answer.fail(code, message);
          } else {
            applied.accept(expect(kind, result));
          }
        });
  }

  /** As above, for a call to which a refusal by the state machine is a result, too. */
  void propose(
      Command.Builder command, CallContext call, Answer<?> answer, Consumer<ApplyResult> result) {
    access.identify(call, answer, session -> propose(command, session, call, answer, result));
  }

  /** Proposes a command with the member's permissions, and ignores its result. */
  void proposeAsMember(Command.Builder command, CallContext call, Answer<?> answer) {
    command.setCaller(Caller.newBuilder().setMember(true));
    propose(command, access.published().current().anonymous(), call, answer, unused -> {});
  }

  private void propose(
      Command.Builder unsigned,
      AuthSession session,
      CallContext call,
      Answer<?> answer,
      Consumer<ApplyResult> result) {
    var command = CommandWriter.set(Access.sign(unsigned, session), call.client()).build();
    var tooLarge = limit.refusal(command);
    if (tooLarge.isPresent()) {
      answer.fail(tooLarge.get());
    } else if (onStandby) {
      // The source has accepted the write, so rate limits do not apply again.
      submit(command.toBuilder().setOnStandby(true).build(), call, answer, result);
    } else if (AlarmGate.refusal(command, alarms.get()).isPresent()) {
      replica.awaitReadIndex(
          call.then(answer, unused -> confirmAlarm(command, call, answer, result)));
    } else {
      rates.write(command, session, call, answer, () -> submit(command, call, answer, result));
    }
  }

  /**
   * The log would refuse it, too, but would have grown by it, with the disk perhaps full already.
   * Behind a read index it is certain whether the alarm still stands.
   */
  private void confirmAlarm(
      Command command, CallContext call, Answer<?> answer, Consumer<ApplyResult> result) {
    AlarmGate.refusal(command, alarms.get())
        .ifPresentOrElse(
            error -> result.accept(new ApplyResult.Refused(error)),
            () -> submit(command, call, answer, result));
  }

  /** Reserves memory last, so that a write that is delayed by its rate or refused holds none. */
  private void submit(
      Command command, CallContext call, Answer<?> answer, Consumer<ApplyResult> result) {
    Runnable write = () -> writes.propose(command, call, call.then(answer, result));
    if (returnsValues(command)) {
      call.proposeWithResult(write);
    } else {
      write.run();
    }
  }

  private static boolean returnsValues(Command command) {
    return command.getPut().getPrevKv()
        || command.getDeleteRange().getPrevKv()
        || returnsValues(command.getTxn());
  }

  private static boolean returnsValues(TxnRequest txn) {
    return returnsValues(txn.getSuccessList()) || returnsValues(txn.getFailureList());
  }

  private static boolean returnsValues(List<RequestOp> operations) {
    for (var operation : operations) {
      if (operation.hasRequestRange()
          || operation.getRequestPut().getPrevKv()
          || operation.getRequestDeleteRange().getPrevKv()
          || (operation.hasRequestTxn() && returnsValues(operation.getRequestTxn()))) {
        return true;
      }
    }
    return false;
  }

  static <T extends ApplyResult> T expect(Class<T> kind, ApplyResult result) {
    if (!kind.isInstance(result)) {
      throw new IllegalStateException("expected " + kind.getSimpleName() + ", got " + result);
    }
    return kind.cast(result);
  }
}
