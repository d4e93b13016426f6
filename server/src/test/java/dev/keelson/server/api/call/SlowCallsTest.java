package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SlowCallsTest {
  private static final long MILLI = 1_000_000;
  private static final Attributes CLIENT =
      Attributes.newBuilder()
          .set(
              Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
              new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 5))
          .build();
  private static final PutRequest PUT =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("a\n\"b"))
          .setValue(ByteString.copyFromUtf8("secret"))
          .build();

  private final AtomicLong now = new AtomicLong();
  private final SlowCalls calls = new SlowCalls(now::get, 300 * MILLI);
  private final Logger logger = (Logger) LoggerFactory.getLogger(SlowCalls.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(log);
  }

  private void take(long millis, String method, Object request, Attributes connection) {
    long begun = calls.begin();
    now.addAndGet(millis * MILLI);
    calls.ended(method, begun, request, connection, Status.Code.OK);
  }

  @Test
  void theKeyIsToldAndNoValue() {
    take(300, "etcdserverpb.KV/Put", PUT, CLIENT);
    take(301, "etcdserverpb.KV/Put", PUT, CLIENT);
    var compare = Compare.newBuilder().setKey(ByteString.copyFromUtf8("c"));
    take(900, "etcdserverpb.KV/Txn", TxnRequest.newBuilder().addCompare(compare).build(), CLIENT);

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "slow request method=etcdserverpb.KV/Put ms=301 code=OK remote=/127.0.0.1:5"
                + " key=\"a\\n\\\"b\" suppressed=0",
            "slow request method=etcdserverpb.KV/Txn ms=900 code=OK remote=/127.0.0.1:5"
                + " key=\"c\" suppressed=0");
  }

  @Test
  void manyAreOneLineASecond() {
    for (int i = 0; i < 5; i++) {
      take(400, "etcdserverpb.KV/Put", "", Attributes.EMPTY);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .satisfiesExactly(
            first -> assertThat(first).endsWith("remote=gateway key=\"\" suppressed=0"),
            second -> assertThat(second).endsWith("suppressed=2"));
  }

  /** Its holder decides how long that takes. */
  @Test
  void whoWaitsForALockIsNotSlow() {
    take(9_000, "v3lockpb.Lock/Lock", "", CLIENT);

    assertThat(log.list).isEmpty();
  }
}
