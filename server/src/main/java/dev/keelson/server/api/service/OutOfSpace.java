package dev.keelson.server.api.service;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.state.apply.Quota;
import java.util.function.Consumer;

/**
 * Refuses writes for which there is no room: not before the alarm stands, so that a client that is
 * refused and looks finds the member unhealthy (Q2).
 */
record OutOfSpace(Quota quota) {
  /** Whether a write of this charge does not fit; it has been answered then. */
  boolean refuses(long charge, CallContext call, Answer<?> answer) {
    if (quota.admits(charge)) {
      return false;
    }
    refuse(EtcdError.NO_SPACE, call, answer);
    return true;
  }

  /** Answers what the log refused. */
  void refuse(EtcdError error, CallContext call, Answer<?> answer) {
    if (error == EtcdError.NO_SPACE) {
      Consumer<EtcdError> respond = call.callback(answer::fail);
      quota.whenAlarmStands(() -> respond.accept(error));
    } else {
      answer.fail(error);
    }
  }
}
