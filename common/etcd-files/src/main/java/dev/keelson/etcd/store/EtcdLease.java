package dev.keelson.etcd.store;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.etcd.wire.Fields;

/**
 * A lease. Its keys are those whose newest change names it. The time of its end is not stored, so
 * that each start of a server gives it its full time again.
 *
 * @param ttl seconds from its grant or renewal to its end
 * @param remainingTtl seconds at the last checkpoint; 0 if there was none
 */
public record EtcdLease(long id, long ttl, long remainingTtl) {
  static EtcdLease decode(byte[] encoded) throws InvalidProtocolBufferException {
    Fields fields = Fields.parse(encoded);
    return new EtcdLease(fields.number(1), fields.number(2), fields.number(3));
  }

  byte[] encoded() {
    return Fields.encode(id, ttl, remainingTtl);
  }
}
