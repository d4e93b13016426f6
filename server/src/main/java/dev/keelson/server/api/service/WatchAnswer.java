package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import dev.keelson.server.api.call.EncodedAnswer;
import java.nio.ByteBuffer;
import java.util.List;

/** A WatchResponse ready to be sent: a small envelope of its own, and events shared with others. */
public final class WatchAnswer implements EncodedAnswer {

  private final byte[] envelope;
  private final List<ByteString> events;
  private final int size;

  /**
   * Takes the arrays over without a copy.
   *
   * @param events encoded as fields of the response
   */
  public WatchAnswer(byte[] envelope, List<ByteString> events) {
    this.envelope = envelope;
    this.events = events;
    long bytes = envelope.length;
    for (ByteString event : events) {
      bytes += event.size();
    }
    this.size = Math.toIntExact(bytes);
  }

  /** The same envelope with other events. */
  WatchAnswer with(List<ByteString> otherEvents) {
    return new WatchAnswer(envelope, otherEvents);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public void writeTo(ByteBuffer target) {
    target.put(envelope);
    for (ByteString event : events) {
      event.copyTo(target);
    }
  }
}
