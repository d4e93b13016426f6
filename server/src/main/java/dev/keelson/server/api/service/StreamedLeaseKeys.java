package dev.keelson.server.api.service;

import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.AnswerSource;
import dev.keelson.server.state.apply.WireBytes;
import java.util.Iterator;
import java.util.Optional;

/** Encodes the response to LeaseTimeToLive in parts, for a lease with very many keys. */
final class StreamedLeaseKeys implements AnswerSource {
  private final Resources resources;
  private final Iterator<Bytes> keys;
  private final int size;

  /** The fields of the next part. Concatenated messages are one message to protobuf. */
  private final LeaseTimeToLiveResponse.Builder fields;

  private int offset;

  private StreamedLeaseKeys(LeaseTimeToLiveResponse start, Resources resources, int size) {
    this.resources = resources;
    this.keys = resources.view().attachedKeys(start.getID()).iterator();
    this.size = size;
    this.fields = start.toBuilder();
  }

  /**
   * Returns empty after failing the call.
   *
   * @param start the response without its keys
   */
  static Optional<AnswerSource> of(
      LeaseTimeToLiveResponse start, Resources resources, Answer<?> answer) {
    long size = start.getSerializedSize();
    for (var key : resources.view().attachedKeys(start.getID())) {
      size += RangeAnswer.fieldBytes(key.length());
      if (size > resources.limits().maxBytes()) {
        answer.fail(EtcdError.ANSWER_TOO_LARGE);
        return Optional.empty();
      }
    }
    resources.memory().take(2L * resources.limits().partBytes()); // a page of keys, and a part
    return Optional.of(new StreamedLeaseKeys(start, resources, (int) size));
  }

  @Override
  public AnswerPart next() {
    for (long bytes = 0; keys.hasNext() && bytes < resources.limits().partBytes(); ) {
      var key = keys.next();
      fields.addKeys(WireBytes.of(key));
      bytes += RangeAnswer.fieldBytes(key.length());
    }
    var part = new AnswerPart(fields.build().toByteArray(), offset, size);
    fields.clear();
    offset += part.size();
    return part;
  }
}
