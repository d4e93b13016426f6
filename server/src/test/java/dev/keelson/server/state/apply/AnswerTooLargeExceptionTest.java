package dev.keelson.server.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseOp;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.EtcdError;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswerTooLargeExceptionTest {
  private static final ResponseOp RANGE =
      ResponseOp.newBuilder().setResponseRange(RangeResponse.getDefaultInstance()).build();
  private static final ResponseOp PUT =
      ResponseOp.newBuilder().setResponsePut(PutResponse.getDefaultInstance()).build();

  private static TxnResponse txn(ResponseOp... responses) {
    return TxnResponse.newBuilder().addAllResponses(List.of(responses)).build();
  }

  private static ResponseOp nested(ResponseOp response) {
    return ResponseOp.newBuilder().setResponseTxn(txn(response)).build();
  }

  @Test
  void theErrorForAWriteSaysThatItWasApplied() {
    assertThat(
            List.of(
                DeleteRangeResponse.getDefaultInstance(), txn(RANGE, PUT), txn(RANGE, nested(PUT))))
        .map(AnswerTooLargeException::errorFor)
        .containsOnly(EtcdError.APPLIED_ANSWER_TOO_LARGE);
  }

  @Test
  void theErrorForAReadAsksForFewerKeys() {
    assertThat(List.of(RangeResponse.getDefaultInstance(), txn(RANGE, nested(RANGE))))
        .map(AnswerTooLargeException::errorFor)
        .containsOnly(EtcdError.ANSWER_TOO_LARGE);
  }
}
