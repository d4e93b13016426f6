package dev.keelson.etcd.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.etcd.wire.Fields;
import java.util.Optional;

/**
 * A request that etcd's members apply. It is in the log even if they refuse it then.
 *
 * @param user who sent it; empty without authentication
 * @param authRevision of the users and roles that it was admitted with
 * @param kind the number of its field in etcd's {@code InternalRaftRequest}, such as {@link #PUT}
 * @param body the request's own message, which for most kinds is the one that clients send
 */
public record EtcdRequest(String user, long authRevision, int kind, ByteString body) {
  public static final int PUT = 4;
  public static final int DELETE_RANGE = 5;
  public static final int TXN = 6;
  public static final int COMPACTION = 7;
  public static final int LEASE_GRANT = 8;
  public static final int LEASE_REVOKE = 9;
  public static final int ALARM = 10;
  public static final int LEASE_CHECKPOINT = 11;
  public static final int AUTH_ENABLE = 1000;
  public static final int AUTH_DISABLE = 1011;
  public static final int USER_ADD = 1100;
  public static final int USER_DELETE = 1101;
  public static final int USER_CHANGE_PASSWORD = 1103;
  public static final int USER_GRANT_ROLE = 1104;
  public static final int USER_REVOKE_ROLE = 1105;
  public static final int ROLE_ADD = 1200;
  public static final int ROLE_DELETE = 1201;
  public static final int ROLE_GRANT_PERMISSION = 1203;
  public static final int ROLE_REVOKE_PERMISSION = 1204;

  private static final int ID = 1;

  /** Requests of the API before version 3, with which etcd tells its members' attributes. */
  private static final int V2 = 2;

  private static final int HEADER = 100;

  /** The request of an entry; empty if the entry has none that changes keys, leases or users. */
  public static Optional<EtcdRequest> of(LogEntry entry) throws InvalidProtocolBufferException {
    if (entry.type() != LogEntry.NORMAL || entry.data().isEmpty()) {
      return Optional.empty();
    }
    Fields fields = Fields.parse(entry.data());
    Optional<Integer> kind =
        fields.numbers().stream().filter(field -> field != ID && field != HEADER).findFirst();
    if (kind.isEmpty() || fields.has(V2)) {
      return Optional.empty();
    }
    Fields header = Fields.parse(fields.bytes(HEADER));
    return Optional.of(
        new EtcdRequest(
            header.bytes(2).toStringUtf8(),
            header.number(3),
            kind.get(),
            fields.bytes(kind.get())));
  }
}
