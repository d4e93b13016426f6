package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.ACCOUNT;
import static dev.keelson.server.api.call.Right.COMMAND;
import static dev.keelson.server.api.call.Right.NONE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.command.AuthCommand;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleGetRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGetResponse;
import dev.keelson.api.etcdserverpb.AuthRoleListRequest;
import dev.keelson.api.etcdserverpb.AuthRoleListResponse;
import dev.keelson.api.etcdserverpb.AuthStatusRequest;
import dev.keelson.api.etcdserverpb.AuthStatusResponse;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddResponse;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordResponse;
import dev.keelson.api.etcdserverpb.AuthUserGetRequest;
import dev.keelson.api.etcdserverpb.AuthUserGetResponse;
import dev.keelson.api.etcdserverpb.AuthUserListRequest;
import dev.keelson.api.etcdserverpb.AuthUserListResponse;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.auth.AuthCodec;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.PasswordWorker;
import dev.keelson.server.state.auth.Passwords;
import io.grpc.MethodDescriptor;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * etcdserverpb.Auth: users, roles and permissions. Changes go through the log and are judged there;
 * questions are answered behind the read index (AU1). Passwords get no further than this class.
 */
final class AuthService {
  private final Replica replica;
  private final Proposals proposals;
  private final Access access;
  private final PasswordWorker passwords;
  private final Logins logins;
  private final ResponseHeaders headers;

  AuthService(
      Replica replica,
      Proposals proposals,
      Access access,
      PasswordWorker passwords,
      Logins logins,
      ResponseHeaders headers) {
    this.replica = replica;
    this.proposals = proposals;
    this.access = access;
    this.passwords = passwords;
    this.logins = logins;
    this.headers = headers;
  }

  List<ApiMethod<?, ?>> methods() {
    return Stream.of(switches(), users(), roles()).flatMap(List::stream).toList();
  }

  // ---- On and off -------------------------------------------------------------------------------

  private List<ApiMethod<?, ?>> switches() {
    return List.of(
        change(AuthGrpc.getAuthEnableMethod(), AuthCommand.Builder::setEnable)
            .path("auth/enable")
            .needs(COMMAND),
        change(AuthGrpc.getAuthDisableMethod(), AuthCommand.Builder::setDisable)
            .path("auth/disable")
            .needs(COMMAND),
        unary(AuthGrpc.getAuthStatusMethod(), this::status).path("auth/status").needs(NONE),
        unary(AuthGrpc.getAuthenticateMethod(), this::authenticate)
            .path("auth/authenticate")
            .needs(NONE));
  }

  void authenticate(
      AuthenticateRequest request, CallContext call, Answer<AuthenticateResponse> answer) {
    logins.begin(request, call, answer);
  }

  private void status(
      AuthStatusRequest request, CallContext call, Answer<AuthStatusResponse> answer) {
    upToDate(
        call,
        answer,
        () -> {
          var state = access.published().current();
          answer.success(
              AuthStatusResponse.newBuilder()
                  .setHeader(headers.now())
                  .setEnabled(state.enabled())
                  .setAuthRevision(state.revision())
                  .build());
        });
  }

  // ---- Users ------------------------------------------------------------------------------------

  private List<ApiMethod<?, ?>> users() {
    return List.of(
        unary(AuthGrpc.getUserAddMethod(), this::addUser).path("auth/user/add").needs(COMMAND),
        change(AuthGrpc.getUserDeleteMethod(), AuthCommand.Builder::setUserDelete)
            .path("auth/user/delete")
            .needs(COMMAND),
        unary(AuthGrpc.getUserChangePasswordMethod(), this::changePassword)
            .path("auth/user/changepw")
            .needs(COMMAND),
        change(AuthGrpc.getUserGrantRoleMethod(), AuthCommand.Builder::setUserGrantRole)
            .path("auth/user/grant")
            .needs(COMMAND),
        change(AuthGrpc.getUserRevokeRoleMethod(), AuthCommand.Builder::setUserRevokeRole)
            .path("auth/user/revoke")
            .needs(COMMAND),
        unary(AuthGrpc.getUserGetMethod(), this::getUser).path("auth/user/get").needs(ACCOUNT),
        unary(AuthGrpc.getUserListMethod(), this::listUsers).path("auth/user/list").needs(ACCOUNT));
  }

  /** AU10: what the client calls a hash does not count. */
  void addUser(AuthUserAddRequest request, CallContext call, Answer<AuthUserAddResponse> answer) {
    var user = request.toBuilder().clearPassword().clearHashedPassword();
    Consumer<String> proposal =
        hash ->
            change(
                AuthCommand.newBuilder().setUserAdd(user.setHashedPassword(hash)),
                call,
                answer,
                header -> AuthUserAddResponse.newBuilder().setHeader(header).build());
    if (request.getOptions().getNoPassword()) {
      proposal.accept("");
    } else {
      hash(request.getPassword(), call, answer, proposal);
    }
  }

  /** AU13: without a password the client's own hash counts; an empty one matches no password. */
  private void changePassword(
      AuthUserChangePasswordRequest request,
      CallContext call,
      Answer<AuthUserChangePasswordResponse> answer) {
    var user = request.toBuilder().clearPassword();
    Consumer<String> proposal =
        hash ->
            change(
                AuthCommand.newBuilder().setUserChangePassword(user.setHashedPassword(hash)),
                call,
                answer,
                header -> AuthUserChangePasswordResponse.newBuilder().setHeader(header).build());
    if (request.getPassword().isEmpty()) {
      proposal.accept(request.getHashedPassword());
    } else {
      hash(request.getPassword(), call, answer, proposal);
    }
  }

  /** Only for administrators, the only ones that can use it: a hash takes long. */
  private void hash(String password, CallContext call, Answer<?> answer, Consumer<String> hashed) {
    if (Passwords.isTooLong(password)) {
      answer.fail(EtcdError.PASSWORD_TOO_LONG);
      return;
    }
    ifAdmin(
        call,
        answer,
        () -> {
          var place =
              passwords.hash(
                  password,
                  hash -> {
                    var text = Base64.getEncoder().encodeToString(hash.getBytes(ISO_8859_1));
                    call.resume(() -> hashed.accept(text));
                  });
          call.whenOver(place::leave);
        });
  }

  /** A caller that is no administrator here may be one where more of the log is applied. */
  private void ifAdmin(CallContext call, Answer<?> answer, Runnable then) {
    access.identify(
        call,
        answer,
        session -> {
          if (session.isAdmin()) {
            then.run();
          } else {
            upToDate(
                call,
                answer,
                () ->
                    access.require(AuthSession::adminRefusal, call, answer, unused -> then.run()));
          }
        });
  }

  private void getUser(
      AuthUserGetRequest request, CallContext call, Answer<AuthUserGetResponse> answer) {
    ask(
        session -> session.userRefusal(request.getName()),
        call,
        answer,
        state -> {
          var user = state.users().get(request.getName());
          if (user == null) {
            answer.fail(EtcdError.USER_NOT_FOUND);
          } else {
            answer.success(
                AuthUserGetResponse.newBuilder()
                    .setHeader(headers.now())
                    .addAllRoles(user.roles())
                    .build());
          }
        });
  }

  private void listUsers(
      AuthUserListRequest request, CallContext call, Answer<AuthUserListResponse> answer) {
    ask(
        AuthSession::adminRefusal,
        call,
        answer,
        state ->
            answer.success(
                AuthUserListResponse.newBuilder()
                    .setHeader(headers.now())
                    .addAllUsers(state.users().keySet())
                    .build()));
  }

  // ---- Roles ------------------------------------------------------------------------------------

  private List<ApiMethod<?, ?>> roles() {
    return List.of(
        change(AuthGrpc.getRoleAddMethod(), AuthCommand.Builder::setRoleAdd)
            .path("auth/role/add")
            .needs(COMMAND),
        change(AuthGrpc.getRoleDeleteMethod(), AuthCommand.Builder::setRoleDelete)
            .path("auth/role/delete")
            .needs(COMMAND),
        change(AuthGrpc.getRoleGrantPermissionMethod(), AuthCommand.Builder::setRoleGrantPermission)
            .path("auth/role/grant")
            .needs(COMMAND),
        change(
                AuthGrpc.getRoleRevokePermissionMethod(),
                AuthCommand.Builder::setRoleRevokePermission)
            .path("auth/role/revoke")
            .needs(COMMAND),
        unary(AuthGrpc.getRoleGetMethod(), this::getRole).path("auth/role/get").needs(ACCOUNT),
        unary(AuthGrpc.getRoleListMethod(), this::listRoles).path("auth/role/list").needs(ACCOUNT));
  }

  private void getRole(
      AuthRoleGetRequest request, CallContext call, Answer<AuthRoleGetResponse> answer) {
    ask(
        session -> session.roleRefusal(request.getRole()),
        call,
        answer,
        state -> {
          var role = state.roles().get(request.getRole());
          if (role == null) {
            answer.fail(EtcdError.ROLE_NOT_FOUND);
            return;
          }
          var response = AuthRoleGetResponse.newBuilder().setHeader(headers.now());
          if (AuthState.isRootRole(role.name())) { // AU17: all keys
            response
                .addPermBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setRangeEnd(ByteString.copyFrom(new byte[1]));
          } else {
            role.permissions().forEach(held -> response.addPerm(AuthCodec.wireOf(held)));
          }
          answer.success(response.build());
        });
  }

  private void listRoles(
      AuthRoleListRequest request, CallContext call, Answer<AuthRoleListResponse> answer) {
    ask(
        AuthSession::adminRefusal,
        call,
        answer,
        state ->
            answer.success(
                AuthRoleListResponse.newBuilder()
                    .setHeader(headers.now())
                    .addAllRoles(state.roles().keySet())
                    .build()));
  }

  // ---- Common -----------------------------------------------------------------------------------

  /** Answers from the users and roles of now, if the caller may see them. */
  private void ask(
      Function<AuthSession, Optional<EtcdError>> check,
      CallContext call,
      Answer<?> answer,
      Consumer<AuthState> then) {
    upToDate(
        call,
        answer,
        () -> access.require(check, call, answer, session -> then.accept(session.state())));
  }

  private void upToDate(CallContext call, Answer<?> answer, Runnable then) {
    replica.awaitReadIndex(call.then(answer, unused -> then.run()));
  }

  /** A method that is a command and nothing else, and whose response has only a header. */
  private <Q, R> ApiMethod.Draft<Q, R> change(
      MethodDescriptor<Q, R> method, BiFunction<AuthCommand.Builder, Q, AuthCommand.Builder> wish) {
    var response = headerOnly(method);
    return unary(
        method,
        (request, call, answer) ->
            change(wish.apply(AuthCommand.newBuilder(), request), call, answer, response));
  }

  @SuppressWarnings("unchecked") // a copy of a response is such a response
  private static <R> Function<ResponseHeader, R> headerOnly(MethodDescriptor<?, R> method) {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<R>) method.getResponseMarshaller();
    var empty = (Message) requireNonNull(marshaller.getMessagePrototype());
    var field = requireNonNull(empty.getDescriptorForType().findFieldByName("header"));
    return header -> (R) empty.toBuilder().setField(field, header).build();
  }

  private <R> void change(
      AuthCommand.Builder command,
      CallContext call,
      Answer<R> answer,
      Function<ResponseHeader, R> response) {
    proposals.propose(
        Command.newBuilder().setAuth(command),
        call,
        answer,
        ApplyResult.AuthDone.class,
        done -> answer.success(response.apply(headers.at(done.revision()))));
  }
}
