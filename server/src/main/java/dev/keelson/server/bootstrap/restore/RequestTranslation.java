package dev.keelson.server.bootstrap.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.command.AuthCommand;
import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.LeaseCheckpoints;
import dev.keelson.api.command.LeaseGrant;
import dev.keelson.api.command.LeaseRevocation;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AuthDisableRequest;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthRoleDeleteRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.etcdserverpb.AuthUserDeleteRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.etcd.wal.EtcdRequest;
import dev.keelson.etcd.wire.Fields;
import dev.keelson.server.state.apply.StateImport;
import dev.keelson.server.state.auth.Passwords;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;

/** Translates the requests in etcd's log to commands that have the same effect here. */
final class RequestTranslation {
  /** etcd gives no lease less. */
  private static final long LEAST_TTL_SECONDS = 2;

  /** etcd rejects a longer lease when it applies the entry. */
  private static final long MAX_TTL_SECONDS = 9_000_000_000L;

  /** The term in which {@link StateImport} runs all commands. */
  private static final long IMPORT_TERM = 1;

  /** Reads, logins, attributes of members and versions. */
  private static final Set<Integer> WITHOUT_EFFECT =
      Set.of(3, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1301, 1302, 9900);

  private final Passwords passwords;

  RequestTranslation(Passwords passwords) {
    this.passwords = passwords;
  }

  /**
   * The command; empty for a request without effect.
   *
   * @throws RestoreException if it is of a kind that is not known
   */
  Optional<Command> command(EtcdRequest request) throws RestoreException {
    if (WITHOUT_EFFECT.contains(request.kind())) {
      return Optional.empty();
    }
    try {
      return Optional.of(translated(request))
          .filter(command -> command.getLeaseGrant().getTtlSeconds() <= MAX_TTL_SECONDS);
    } catch (InvalidProtocolBufferException e) {
      throw new RestoreException("failed to parse a request in etcd's WAL: " + e.getMessage());
    }
  }

  private Command translated(EtcdRequest request)
      throws InvalidProtocolBufferException, RestoreException {
    ByteString body = request.body();
    var command = Command.newBuilder();
    switch (request.kind()) {
      case EtcdRequest.PUT -> command.setPut(PutRequest.parseFrom(body));
      case EtcdRequest.DELETE_RANGE -> command.setDeleteRange(DeleteRangeRequest.parseFrom(body));
      case EtcdRequest.TXN -> command.setTxn(TxnRequest.parseFrom(body));
      case EtcdRequest.LEASE_REVOKE ->
          command.setLeaseRevocation(
              LeaseRevocation.newBuilder().setLeaseId(LeaseRevokeRequest.parseFrom(body).getID()));
      // etcd asks for the permission of these before they are in the log, and not again.
      case EtcdRequest.COMPACTION ->
          byMember(command).setCompaction(CompactionRequest.parseFrom(body));
      case EtcdRequest.LEASE_GRANT -> byMember(command).setLeaseGrant(grant(body));
      case EtcdRequest.ALARM -> byMember(command).setAlarm(AlarmRequest.parseFrom(body));
      case EtcdRequest.LEASE_CHECKPOINT -> byMember(command).setLeaseCheckpoints(checkpoints(body));
      default -> command.setAuth(authCommand(request.kind(), body));
    }
    // Also without a name: etcd lets anyone revoke a lease that has no keys.
    if (!command.hasCaller()) {
      command.setCaller(
          Caller.newBuilder().setUser(request.user()).setAuthRevision(request.authRevision()));
    }
    return command.build();
  }

  private static Command.Builder byMember(Command.Builder command) {
    return command.setCaller(Caller.newBuilder().setMember(true));
  }

  private static LeaseGrant grant(ByteString body) throws InvalidProtocolBufferException {
    var request = LeaseGrantRequest.parseFrom(body);
    return LeaseGrant.newBuilder()
        .setLeaseId(request.getID())
        .setTtlSeconds(Math.max(LEAST_TTL_SECONDS, request.getTTL()))
        .build();
  }

  /** A checkpoint of 0 records a renewal; without it the lease would expire early. */
  private static LeaseCheckpoints checkpoints(ByteString body)
      throws InvalidProtocolBufferException {
    var checkpoints = LeaseCheckpoints.newBuilder().setTerm(IMPORT_TERM);
    for (ByteString encoded : Fields.parse(body).repeated(1)) {
      var checkpoint = Fields.parse(encoded);
      checkpoints.addCheckpoints(
          LeaseCheckpoints.Checkpoint.newBuilder()
              .setLeaseId(checkpoint.number(1))
              .setRemainingSeconds(checkpoint.number(2))
              .setEpoch(StateImport.INDEX));
    }
    return checkpoints.build();
  }

  private AuthCommand authCommand(int kind, ByteString body)
      throws InvalidProtocolBufferException, RestoreException {
    var command = AuthCommand.newBuilder();
    switch (kind) {
      case EtcdRequest.AUTH_ENABLE -> command.setEnable(AuthEnableRequest.parseFrom(body));
      case EtcdRequest.AUTH_DISABLE -> command.setDisable(AuthDisableRequest.parseFrom(body));
      case EtcdRequest.USER_ADD -> command.setUserAdd(hashed(AuthUserAddRequest.parseFrom(body)));
      case EtcdRequest.USER_DELETE -> command.setUserDelete(AuthUserDeleteRequest.parseFrom(body));
      case EtcdRequest.USER_CHANGE_PASSWORD ->
          command.setUserChangePassword(hashed(AuthUserChangePasswordRequest.parseFrom(body)));
      case EtcdRequest.USER_GRANT_ROLE ->
          command.setUserGrantRole(AuthUserGrantRoleRequest.parseFrom(body));
      case EtcdRequest.USER_REVOKE_ROLE ->
          command.setUserRevokeRole(AuthUserRevokeRoleRequest.parseFrom(body));
      case EtcdRequest.ROLE_ADD -> command.setRoleAdd(AuthRoleAddRequest.parseFrom(body));
      case EtcdRequest.ROLE_DELETE -> command.setRoleDelete(AuthRoleDeleteRequest.parseFrom(body));
      case EtcdRequest.ROLE_GRANT_PERMISSION ->
          command.setRoleGrantPermission(AuthRoleGrantPermissionRequest.parseFrom(body));
      case EtcdRequest.ROLE_REVOKE_PERMISSION ->
          command.setRoleRevokePermission(AuthRoleRevokePermissionRequest.parseFrom(body));
      default ->
          throw new RestoreException(
              "etcd's WAL contains a request of type %d, which this version does not support"
                  .formatted(kind));
    }
    return command.build();
  }

  /** etcd 3.4 has the password itself in its log. */
  private AuthUserAddRequest hashed(AuthUserAddRequest request) {
    boolean done = !request.getHashedPassword().isEmpty() || request.getOptions().getNoPassword();
    return done
        ? request
        : request.toBuilder()
            .clearPassword()
            .setHashedPassword(hash(request.getPassword()))
            .build();
  }

  /** A change to the empty password has no hash, and allows no login. */
  private AuthUserChangePasswordRequest hashed(AuthUserChangePasswordRequest request) {
    return request.getHashedPassword().isEmpty() && !request.getPassword().isEmpty()
        ? request.toBuilder().clearPassword().setHashedPassword(hash(request.getPassword())).build()
        : request;
  }

  private String hash(String password) {
    return Base64.getEncoder().encodeToString(passwords.hash(password).getBytes(ISO_8859_1));
  }
}
