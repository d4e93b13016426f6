package dev.keelson.server.api.service;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.server.api.call.EncodedAnswer;
import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import java.util.List;

/** A WatchResponse ready to be sent: a small envelope of its own, and events shared with others. */
public final class WatchAnswer implements EncodedAnswer {
  public static final MethodDescriptor.Marshaller<WatchAnswer> MARSHALLER =
      EncodedAnswer.marshaller();

  private final byte[] envelope;
  private final List<byte[]> events;
  private final int size;

  /**
   * Takes the arrays over without a copy.
   *
   * @param events encoded as fields of the response
   */
  public WatchAnswer(byte[] envelope, List<byte[]> events) {
    this.envelope = envelope;
    this.events = events;
    long bytes = envelope.length;
    for (byte[] event : events) {
      bytes += event.length;
    }
    this.size = Math.toIntExact(bytes);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public void writeTo(ByteBuffer target) {
    target.put(envelope);
    for (byte[] event : events) {
      target.put(event);
    }
  }

  /** The same as a message, for callers without a connection. */
  WatchResponse message() {
    try {
      return WatchResponse.parseFrom(toArray());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse an encoded watch response", e);
    }
  }
}
