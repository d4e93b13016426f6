package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.ADMIN;

import dev.keelson.api.backup.BackupsGrpc;
import dev.keelson.api.backup.CreateBackupRequest;
import dev.keelson.api.backup.CreateBackupResponse;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.backup.Backups;
import java.util.List;
import java.util.Optional;

/** keelson.backup.Backups: writes a full backup on request. */
record BackupService(Optional<Backups> backups, ResponseHeaders headers) {
  List<ApiMethod<?, ?>> methods() {
    return List.of(unary(BackupsGrpc.getCreateMethod(), unused -> true, this::create).needs(ADMIN));
  }

  private void create(
      CreateBackupRequest request, CallContext call, Answer<CreateBackupResponse> answer) {
    var response = CreateBackupResponse.newBuilder().setHeader(headers.now());
    if (backups.isEmpty()) {
      answer.success(response.build());
      return;
    }
    response.setLocation(backups.get().location());
    call.whenComplete(
        backups.get().request(request.getAcceptRollback()),
        (file, failure) -> {
          if (failure == null) {
            answer.success(response.setFile(file).build());
          } else {
            answer.fail(StatusCode.FAILED_PRECONDITION, "keelson: backup failed: " + failure);
          }
        });
  }
}
