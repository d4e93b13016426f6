package dev.keelson.server.api.port;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http2.Http2Headers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * A put that must fail without affecting its connection.
 *
 * @param change makes valid headers invalid
 * @param firstData the request's first DATA frame
 * @param outcome the start of {@link FrameClient.Received#outcome}
 */
record BadRequest(
    String name, Consumer<Http2Headers> change, ByteString firstData, String outcome) {
  private static final String MALFORMED = "PROTOCOL_ERROR";
  private static final String TOO_LARGE = "431 8 request headers exceed the limit of 65536 bytes";

  static final List<BadRequest> ALL =
      List.of(
          with("x-bin", "!!", "400 13 malformed binary metadata \"!!\" in header \"x-bin\""),
          with("grpc-timeout", "soon", "400 13 malformed grpc-timeout"),
          with("grpc-timeout", "123456789S", "400 13 malformed grpc-timeout"),
          with("grpc-timeout", "0n", "200 4 context deadline exceeded"),
          with("grpc-encoding", "lzma", "200 12 grpc: Decompressor is not installed"),
          with("content-type", "text/plain", "415 3 invalid gRPC request content-type"),
          with("content-type", "application/grpc-web", "415 3 invalid gRPC request content-type"),
          with(":method", "PUT", "405 13 Received a HEADERS frame with :method \"PUT\""),
          with(":path", "/etcdserverpb.KV/Guess", "200 12 unknown method Guess"),
          with(":path", "etcdserverpb.KV/Put", "200 12 malformed method name"),
          with(":path", "", MALFORMED),
          with(":status", "200", MALFORMED),
          with(":unknown", "x", MALFORMED),
          with("Upper", "x", MALFORMED),
          with("bad %s name", "x", MALFORMED),
          with("x", "line\nbreak", MALFORMED),
          with("connection", "close", MALFORMED),
          with("te", "gzip", MALFORMED),
          with("content-length", "1", MALFORMED),
          without(":method"),
          without(":scheme"),
          without(":path"),
          headers("two paths", h -> h.add(":path", "/etcdserverpb.KV/Put"), MALFORMED),
          headers("two hosts", h -> h.add("host", "a").add("host", "b"), "400 13"),
          headers("70 KB of headers", h -> h.add("x", "~".repeat(70_000)), TOO_LARGE),
          headers("300 KB of headers", h -> h.add("x", "~".repeat(300_000)), TOO_LARGE),
          message("a message that is too large", 0, 2_500_000, "200 8"),
          message("compression without an encoding", 1, 0, "200 13 grpc: compressed flag set"),
          message("an unknown format", 2, 0, "200 13 grpc: received unexpected payload format 2"));

  private static BadRequest with(String name, String value, String outcome) {
    return headers(name + ": " + value.strip(), h -> h.set(name, value), outcome);
  }

  private static BadRequest without(String name) {
    return headers("no " + name, h -> h.remove(name), MALFORMED);
  }

  private static BadRequest headers(String name, Consumer<Http2Headers> change, String outcome) {
    return new BadRequest(name, change, ByteString.fromHex("00000000030a016b"), outcome);
  }

  private static BadRequest message(String name, int format, int size, String outcome) {
    byte[] prefix = ByteBuffer.allocate(5).put((byte) format).putInt(size).array();
    return new BadRequest(name, _ -> {}, ByteString.copyFrom(prefix), outcome);
  }

  Http2Headers headers() {
    var headers = FrameClient.call("/etcdserverpb.KV/Put");
    change.accept(headers);
    return headers;
  }

  @Override
  public String toString() {
    return name;
  }
}
