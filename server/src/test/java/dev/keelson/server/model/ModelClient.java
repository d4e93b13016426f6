package dev.keelson.server.model;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.AuthCommand;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.status.EtcdError;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Sends the commands of a {@link RandomHistory} to a member, as root if authentication is on. */
public record ModelClient(Channel anonymous) {
  private static final int DEADLINE_SECONDS = 90;

  private static <S extends AbstractStub<S>> S patient(S stub) {
    return stub.withWaitForReady().withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  /** A channel with a new token, or without one while authentication is off. */
  public Channel asRoot() {
    var login =
        AuthenticateRequest.newBuilder()
            .setName(RandomHistory.ROOT)
            .setPassword(RandomHistory.ROOT);
    try {
      var response = patient(AuthGrpc.newBlockingStub(anonymous)).authenticate(login.build());
      var headers = new Metadata();
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), response.getToken());
      return ClientInterceptors.intercept(
          anonymous, MetadataUtils.newAttachHeadersInterceptor(headers));
    } catch (StatusRuntimeException e) {
      if (EtcdError.AUTH_NOT_ENABLED.message().equals(e.getStatus().getDescription())) {
        return anonymous;
      }
      throw e;
    }
  }

  public void send(Command command) {
    var channel = asRoot();
    var kv = patient(KVGrpc.newBlockingStub(channel));
    var leases = patient(LeaseGrpc.newBlockingStub(channel));
    var _ =
        switch (command.getOperationCase()) {
          case PUT -> kv.put(command.getPut());
          case DELETE_RANGE -> kv.deleteRange(command.getDeleteRange());
          case TXN -> kv.txn(command.getTxn());
          case COMPACTION -> kv.compact(command.getCompaction());
          case LEASE_GRANT ->
              leases.leaseGrant(
                  LeaseGrantRequest.newBuilder()
                      .setID(command.getLeaseGrant().getLeaseId())
                      .setTTL(command.getLeaseGrant().getTtlSeconds())
                      .build());
          case LEASE_REVOCATION ->
              leases.leaseRevoke(
                  LeaseRevokeRequest.newBuilder()
                      .setID(command.getLeaseRevocation().getLeaseId())
                      .build());
          case ALARM -> patient(MaintenanceGrpc.newBlockingStub(channel)).alarm(command.getAlarm());
          case AUTH -> send(patient(AuthGrpc.newBlockingStub(channel)), command.getAuth());
          default -> throw new IllegalArgumentException(command.toString());
        };
  }

  private static Object send(AuthGrpc.AuthBlockingStub auth, AuthCommand command) {
    return switch (command.getChangeCase()) {
      case ENABLE -> auth.authEnable(command.getEnable());
      case DISABLE -> auth.authDisable(command.getDisable());
      case USER_ADD -> auth.userAdd(command.getUserAdd().toBuilder().clearHashedPassword().build());
      case USER_DELETE -> auth.userDelete(command.getUserDelete());
      case USER_CHANGE_PASSWORD ->
          auth.userChangePassword(
              command.getUserChangePassword().toBuilder().clearHashedPassword().build());
      case USER_GRANT_ROLE -> auth.userGrantRole(command.getUserGrantRole());
      case ROLE_ADD -> auth.roleAdd(command.getRoleAdd());
      case ROLE_DELETE -> auth.roleDelete(command.getRoleDelete());
      case ROLE_GRANT_PERMISSION -> auth.roleGrantPermission(command.getRoleGrantPermission());
      default -> throw new IllegalArgumentException(command.toString());
    };
  }

  /** Saves the member's store by {@code Maintenance.Snapshot}, once it has caught up. */
  public StoreImage snapshot(Path file) throws IOException {
    var linearizable = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("any")).build();
    var _ = patient(KVGrpc.newBlockingStub(asRoot())).range(linearizable);
    var blobs =
        patient(MaintenanceGrpc.newBlockingStub(asRoot()))
            .snapshot(SnapshotRequest.getDefaultInstance());
    try (var out = Files.newOutputStream(file)) {
      while (blobs.hasNext()) {
        blobs.next().getBlob().writeTo(out);
      }
    }
    return StoreImage.of(file);
  }
}
