package dev.keelson.bench.suite;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Reads all keys of a store in one gRPC response, with the same client for every store. */
record UnpagedRange(ScenarioRun run) {
  private static final int VALUE_BYTES = 10_000;

  /** Makes 200 MB of the default of {@code --keys}. */
  private static final int KEYS_PER_VALUE = 50;

  private static final int WINDOW_BYTES = 16 << 20;
  private static final int TIMEOUT_MINUTES = 5;

  private static final MethodDescriptor<RangeRequest, Integer> RANGE =
      KVGrpc.getRangeMethod().toBuilder(
              KVGrpc.getRangeMethod().getRequestMarshaller(), new KeyCounter())
          .build();

  void measure() throws SuiteException {
    int keys = Math.max(1, run.keys() / KEYS_PER_VALUE);
    var member = run.start(1);
    run.fill(member, keys, VALUE_BYTES);
    var url = URI.create(member.layout().clientUrl(0));
    var channel =
        NettyChannelBuilder.forAddress(url.getHost(), url.getPort())
            .usePlaintext()
            .proxyDetector(_ -> null)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .flowControlWindow(WINDOW_BYTES)
            .build();
    var all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("bench/"))
            .setRangeEnd(ByteString.copyFromUtf8("bench0"))
            .build();
    var options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_MINUTES, TimeUnit.MINUTES);
    try {
      // Connects before the clock starts.
      ClientCalls.blockingUnaryCall(channel, RANGE, options, all.toBuilder().setLimit(1).build());
      run.timeAndPeakMemory(
          String.format(
              Locale.ROOT, "unpaged range of %,d MB", (long) keys * VALUE_BYTES / 1_000_000),
          member,
          () -> {
            int received = ClientCalls.blockingUnaryCall(channel, RANGE, options, all);
            if (received != keys) {
              throw new SuiteException("the range returned " + received + " of " + keys + " keys");
            }
          });
    } catch (StatusRuntimeException e) {
      throw new SuiteException("the range failed: " + e.getMessage());
    } finally {
      channel.shutdownNow();
    }
  }

  /** Counts the keys of a response without keeping them. */
  private static final class KeyCounter implements MethodDescriptor.Marshaller<Integer> {
    @Override
    public InputStream stream(Integer keys) {
      throw new UnsupportedOperationException("responses are only received");
    }

    @Override
    public Integer parse(InputStream response) {
      try {
        var fields = CodedInputStream.newInstance(response);
        int keys = 0;
        for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
          keys += WireFormat.getTagFieldNumber(tag) == RangeResponse.KVS_FIELD_NUMBER ? 1 : 0;
          fields.skipField(tag);
        }
        return keys;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
