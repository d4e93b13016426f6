package dev.keelson.server.state.apply;

import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.EtcdError;

/** The answer that a client asked for does not fit into this member's memory. */
public final class AnswerTooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final EtcdError error;

  /**
   * @param error the answer to send instead
   */
  public AnswerTooLargeException(EtcdError error) {
    super(error.message(), null, false, false);
    this.error = error;
  }

  /** The error to send instead of a complete response; it says so if a write was applied. */
  public static EtcdError errorFor(Object response) {
    return isOfWrite(response) ? EtcdError.APPLIED_ANSWER_TOO_LARGE : EtcdError.ANSWER_TOO_LARGE;
  }

  private static boolean isOfWrite(Object response) {
    return switch (response) {
      case PutResponse unused -> true;
      case DeleteRangeResponse unused -> true;
      case TxnResponse txn ->
          txn.getResponsesList().stream()
              .anyMatch(
                  op ->
                      op.hasResponsePut()
                          || op.hasResponseDeleteRange()
                          || (op.hasResponseTxn() && isOfWrite(op.getResponseTxn())));
      default -> false;
    };
  }

  public EtcdError error() {
    return error;
  }
}
