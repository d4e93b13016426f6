package dev.keelson.simulation;

import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulator finds the late deletions that the Lock and Election services guard against. */
@Tag("I37")
@Tag("LK-mutex")
@Tag("full")
@Tag("safety")
class PlantedLockTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void restoreLogs() {
    quiet.close();
  }

  @Test
  @Tag("K6")
  void canceledCallDeletesTheFirstKey() {
    mustFind(
        0,
        txn -> {
          if (isWithdrawal(txn)) {
            txn.setSuccess(0, txn.getSuccess(0).getRequestTxn().getFailure(0));
          }
        });
  }

  @Test
  @Tag("K10")
  void canceledCallDeletesAKeyThatARetryTookOver() {
    mustFind(
        0,
        txn -> {
          if (isWithdrawal(txn)) {
            txn.clearCompare();
          }
        });
  }

  @Test
  @Tag("K11")
  void lateUnlockDeletesTheNextKey() {
    mustFind(
        0,
        txn -> {
          if (txn.getSuccess(0).hasRequestDeleteRange()) {
            txn.clearCompare();
          }
        });
  }

  private static boolean isWithdrawal(TxnRequest.Builder txn) {
    return txn.getSuccess(0).hasRequestTxn();
  }

  private static void mustFind(long seed, Consumer<TxnRequest.Builder> alter) {
    var bug =
        new Planted() {
          @Override
          public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
            return new AlteredReplica(sound.replica()) {
              @Override
              public void propose(Command command, Completion<ApplyResult> completion) {
                var altered = command.toBuilder();
                if (command.getTxn().getSuccessCount() > 0) {
                  alter.accept(altered.getTxnBuilder());
                }
                super.propose(altered.build(), completion);
              }
            }.in(sound, sound.auth());
          }
        };
    new Hunt(Template.LOCKS_AND_LATE_COMMANDS::plan, seed)
        .mustFind(bug, List.of(LockClient.INVARIANT));
  }
}
