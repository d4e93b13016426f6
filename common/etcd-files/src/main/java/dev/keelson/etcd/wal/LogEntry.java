package dev.keelson.etcd.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.etcd.wire.Fields;

/**
 * A Raft entry of etcd.
 *
 * @param type {@link #NORMAL}, or another one for a change of the members
 * @param data of a normal one, an {@link EtcdRequest}; empty if a new leader wrote it
 */
public record LogEntry(long term, long index, int type, ByteString data) {
  public static final int NORMAL = 0;

  static LogEntry decode(ByteString encoded) throws InvalidProtocolBufferException {
    Fields fields = Fields.parse(encoded);
    return new LogEntry(
        fields.number(2), fields.number(3), (int) fields.number(1), fields.bytes(4));
  }
}
