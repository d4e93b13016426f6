package dev.keelson.api.status;

/**
 * The errors of the etcd v3 API. The messages are part of the protocol, because clients compare
 * them byte for byte.
 */
public enum EtcdError {
  EMPTY_KEY(StatusCode.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  KEY_NOT_FOUND(StatusCode.INVALID_ARGUMENT, "etcdserver: key not found"),
  VALUE_PROVIDED(StatusCode.INVALID_ARGUMENT, "etcdserver: value is provided"),
  LEASE_PROVIDED(StatusCode.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  TOO_MANY_OPS(StatusCode.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  DUPLICATE_KEY(StatusCode.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  INVALID_SORT_OPTION(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  COMPACTED(StatusCode.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  FUTURE_REV(StatusCode.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  NO_SPACE(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  REQUEST_TOO_LARGE(StatusCode.INVALID_ARGUMENT, "etcdserver: request is too large"),
  TOO_MANY_CHANGES(
      StatusCode.INVALID_ARGUMENT,
      "etcdserver: too many changes at once, at most 100000 keys (8 MiB) are deleted by one request"
          + " or the end of one lease, and 16 MiB of values kept, until all members are upgraded"),
  /** The request is within --max-request-bytes, but a member could not handle it. */
  REQUEST_EXCEEDS_HEAP(
      StatusCode.INVALID_ARGUMENT,
      "etcdserver: request is too large for this cluster, the limit is 1/10 of the smallest"
          + " member's heap (at most 128 MiB), or 32 MiB until all members are upgraded"),
  ANSWER_TOO_LARGE(
      StatusCode.RESOURCE_EXHAUSTED,
      "etcdserver: answer is too large for this member, ask for fewer keys at once"),
  /** The request was applied, but its response is too large to send. */
  APPLIED_ANSWER_TOO_LARGE(
      StatusCode.RESOURCE_EXHAUSTED,
      "etcdserver: answer is too large for this member, but the request was applied and its"
          + " changes took effect"),
  REQUEST_TOO_MANY_REQUESTS(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: too many requests"),
  /**
   * Reports overload for calls that etcd never rejects because of load. If authentication or a
   * stream fails, etcd's Go client cancels its watches, unless the error has this status code and a
   * message that etcd does not define.
   */
  BUSY(StatusCode.UNAVAILABLE, "etcdserver: too many requests at the moment, try again"),
  LEASE_NOT_FOUND(StatusCode.NOT_FOUND, "etcdserver: requested lease not found"),
  LEASE_EXIST(StatusCode.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  LEASE_TTL_TOO_LARGE(StatusCode.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  WATCH_CANCELED(StatusCode.CANCELLED, "etcdserver: watch canceled"),
  MEMBER_EXIST(StatusCode.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
  PEER_URL_EXIST(StatusCode.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
  MEMBER_NOT_ENOUGH_STARTED(
      StatusCode.FAILED_PRECONDITION,
      "etcdserver: re-configuration failed due to not enough started members"),
  MEMBER_BAD_UR_LS(StatusCode.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
  MEMBER_NOT_FOUND(StatusCode.NOT_FOUND, "etcdserver: member not found"),
  MEMBER_NOT_LEARNER(
      StatusCode.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
  LEARNER_NOT_READY(
      StatusCode.FAILED_PRECONDITION,
      "etcdserver: can only promote a learner member which is in sync with leader"),
  TOO_MANY_LEARNERS(
      StatusCode.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
  CLUSTER_ID_MISMATCH(StatusCode.FAILED_PRECONDITION, "etcdserver: cluster ID mismatch"),
  ROOT_USER_NOT_EXIST(StatusCode.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
  ROOT_ROLE_NOT_EXIST(
      StatusCode.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
  USER_ALREADY_EXIST(StatusCode.FAILED_PRECONDITION, "etcdserver: user name already exists"),
  USER_EMPTY(StatusCode.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  USER_NOT_FOUND(StatusCode.FAILED_PRECONDITION, "etcdserver: user name not found"),
  ROLE_ALREADY_EXIST(StatusCode.FAILED_PRECONDITION, "etcdserver: role name already exists"),
  ROLE_NOT_FOUND(StatusCode.FAILED_PRECONDITION, "etcdserver: role name not found"),
  ROLE_EMPTY(StatusCode.INVALID_ARGUMENT, "etcdserver: role name is empty"),
  AUTH_FAILED(
      StatusCode.INVALID_ARGUMENT,
      "etcdserver: authentication failed, invalid user ID or password"),
  PERMISSION_NOT_GIVEN(StatusCode.INVALID_ARGUMENT, "etcdserver: permission not given"),
  PERMISSION_DENIED(StatusCode.PERMISSION_DENIED, "etcdserver: permission denied"),
  ROLE_NOT_GRANTED(StatusCode.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
  PERMISSION_NOT_GRANTED(
      StatusCode.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
  AUTH_NOT_ENABLED(StatusCode.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  INVALID_AUTH_TOKEN(StatusCode.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  INVALID_AUTH_MGMT(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
  AUTH_OLD_REVISION(StatusCode.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
  NO_PASSWORD_USER(
      StatusCode.UNKNOWN, "auth: authentication failed, password was given for no password user"),
  PASSWORD_TOO_LONG(StatusCode.UNKNOWN, "bcrypt: password length exceeds 72 bytes"),
  VERIFY_ONLY(StatusCode.UNKNOWN, "auth: token signing attempted with verify-only key"),
  /** Keelson extension: the call's {@code keelson-cluster-id} header names another cluster. */
  OTHER_CLUSTER(StatusCode.FAILED_PRECONDITION, "keelson: the endpoint belongs to another cluster"),
  /** Keelson extension: a client writes to the target of a migration before the cut-over. */
  STANDBY(
      StatusCode.FAILED_PRECONDITION,
      "keelson: this cluster is the standby of a migration, and accepts no writes until the"
          + " cut-over"),
  /** Keelson extension: only the old cluster of a migration knows who holds a lease or a lock. */
  NOT_OWNER(
      StatusCode.FAILED_PRECONDITION,
      "keelson: this cluster is the standby of a migration, and confirms no lease, lock or leader"
          + " until the cut-over"),
  /** Keelson extension: a migration writes to a cluster that clients may use. */
  NOT_STANDBY(
      StatusCode.FAILED_PRECONDITION, "keelson: this cluster is not the standby of a migration"),
  NO_LEADER(StatusCode.UNAVAILABLE, "etcdserver: no leader"),
  NOT_LEADER(StatusCode.FAILED_PRECONDITION, "etcdserver: not leader"),
  LEADER_CHANGED(StatusCode.UNAVAILABLE, "etcdserver: leader changed"),
  NOT_CAPABLE(StatusCode.FAILED_PRECONDITION, "etcdserver: not capable"),
  STOPPED(StatusCode.UNAVAILABLE, "etcdserver: server stopped"),
  TIMEOUT(StatusCode.UNAVAILABLE, "etcdserver: request timed out"),
  TIMEOUT_DUE_TO_LEADER_FAIL(
      StatusCode.UNAVAILABLE,
      "etcdserver: request timed out, possibly due to previous leader failure"),
  TIMEOUT_DUE_TO_CONNECTION_LOST(
      StatusCode.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost"),
  TIMEOUT_WAIT_APPLIED_INDEX(
      StatusCode.UNAVAILABLE,
      "etcdserver: request timed out, waiting for the applied index took too long"),
  UNHEALTHY(StatusCode.UNAVAILABLE, "etcdserver: unhealthy cluster"),
  CORRUPT(StatusCode.DATA_LOSS, "etcdserver: corrupt cluster"),
  NOT_SUPPORTED_FOR_LEARNER(
      StatusCode.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner"),
  BAD_LEADER_TRANSFEREE(StatusCode.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
  INVALID_CLIENT_API_VERSION(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid client api version"),
  WRONG_DOWNGRADE_VERSION_FORMAT(
      StatusCode.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
  INVALID_DOWNGRADE_TARGET_VERSION(
      StatusCode.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
  CLUSTER_VERSION_UNAVAILABLE(
      StatusCode.FAILED_PRECONDITION, "etcdserver: cluster version not found during downgrade"),
  DOWNGRADE_IN_PROCESS(
      StatusCode.FAILED_PRECONDITION, "etcdserver: cluster has a downgrade job in progress"),
  NO_INFLIGHT_DOWNGRADE(StatusCode.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job"),
  CANCELED(StatusCode.CANCELLED, "etcdserver: request canceled"),
  DEADLINE_EXCEEDED(StatusCode.DEADLINE_EXCEEDED, "context deadline exceeded"),
  RANGE_STREAM_SORT(StatusCode.UNIMPLEMENTED, "RangeStream does not support custom sort orders"),
  RANGE_STREAM_FILTER(StatusCode.UNIMPLEMENTED, "RangeStream does not support revision filters"),
  /** Keelson extension: a call has read a corrupt file. Most unary calls send it as UNAVAILABLE. */
  MEMBER_CORRUPT(
      StatusCode.INTERNAL, "etcdserver: this member's data is corrupt; use another member"),
  /** Keelson extension: the compaction is committed, but this member cannot remove the data. */
  PHYSICAL_COMPACTION_FAILED(
      StatusCode.UNAVAILABLE,
      "etcdserver: physical compaction failed on this member; see its server log"),
  INTERNAL_ERROR(StatusCode.INTERNAL, "etcdserver: internal error");

  private final StatusCode code;
  private final String message;

  EtcdError(StatusCode code, String message) {
    this.code = code;
    this.message = message;
  }

  public StatusCode code() {
    return code;
  }

  public String message() {
    return message;
  }
}
