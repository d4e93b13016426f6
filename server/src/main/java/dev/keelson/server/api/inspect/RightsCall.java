package dev.keelson.server.api.inspect;

import dev.keelson.api.console.Grant;
import dev.keelson.api.console.KeyAccess;
import dev.keelson.api.console.RightsRequest;
import dev.keelson.api.console.RightsResponse;
import dev.keelson.api.console.RoleState;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.Right;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.state.auth.AuthCodec;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.Permission;
import dev.keelson.server.state.auth.Role;
import dev.keelson.server.state.auth.User;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** {@code Inspect.Rights}: the users and roles as this member has applied them. */
public record RightsCall(
    Access access,
    Supplier<MemberTable> members,
    BooleanSupplier hasLeader,
    Supplier<ResponseHeader> headers,
    String clusterName) {

  public List<ApiMethod<?, ?>> methods() {
    return List.of(
        InspectCalls.declare(InspectGrpc.getRightsMethod(), Right.ACCOUNT, this::rights));
  }

  private void rights(RightsRequest request, CallContext call, Answer<RightsResponse> answer) {
    access.require(
        session -> refusal(request, session),
        call,
        answer,
        session -> {
          String subject = request.getUser().isEmpty() ? nameOf(session) : request.getUser();
          var response = describe(session, call.credentials().token().isEmpty());
          var state = session.state();
          if (request.getList()) {
            list(state, response);
          }
          if (!request.getKey().isEmpty()) {
            var user = state.users().get(subject);
            if (user == null) {
              answer.fail(subject.isEmpty() ? EtcdError.USER_EMPTY : EtcdError.USER_NOT_FOUND);
              return;
            }
            response.setAccess(accessOf(user, Bytes.wrap(request.getKey().toByteArray()), state));
          }
          answer.success(response.build());
        });
  }

  private static Optional<EtcdError> refusal(RightsRequest request, AuthSession session) {
    boolean aboutOthers =
        request.getList()
            || !(request.getUser().isEmpty() || request.getUser().equals(nameOf(session)));
    return aboutOthers ? session.adminRefusal() : Optional.empty();
  }

  private static String nameOf(AuthSession session) {
    return session.caller() instanceof Caller.User user ? user.name() : "";
  }

  private RightsResponse.Builder describe(AuthSession session, boolean withoutToken) {
    var state = session.state();
    var response =
        RightsResponse.newBuilder()
            .setAuthEnabled(state.enabled())
            .setUser(nameOf(session))
            .setByCertificate(withoutToken && session.caller() instanceof Caller.User)
            .setRoot(session.isAdmin())
            .setNoLeader(!hasLeader.getAsBoolean());
    var header = headers.get();
    if (session.anonymousRefusal().isPresent()) {
      // Lets a client check the cluster before it sends credentials. AuthStatus reports the ID too.
      return response.setHeader(ResponseHeader.newBuilder().setClusterId(header.getClusterId()));
    }
    for (var member : members.get().members()) {
      response.addMembersBuilder().setName(member.nameOrId()).addAllClientURLs(member.clientUrls());
      if (member.id() == header.getMemberId()) {
        response.setMemberName(member.nameOrId());
      }
    }
    var user = state.users().get(nameOf(session));
    if (user != null) {
      user.roles().forEach(role -> response.addOwnRoles(stateOf(roleOf(role, state))));
    }
    return response.setClusterName(clusterName).setHeader(header);
  }

  private static void list(AuthState state, RightsResponse.Builder response) {
    for (var user : state.users().values()) {
      response
          .addUsersBuilder()
          .setName(user.name())
          .addAllRoles(user.roles())
          .setNoPassword(user.noPassword());
    }
    state.roles().values().forEach(role -> response.addRoles(stateOf(role)));
  }

  /** The root role needs no record. */
  private static Role roleOf(String name, AuthState state) {
    return state.roles().getOrDefault(name, new Role(name, List.of()));
  }

  private static RoleState stateOf(Role role) {
    return RoleState.newBuilder()
        .setName(role.name())
        .addAllPermissions(role.permissions().stream().map(AuthCodec::wireOf).toList())
        .build();
  }

  private static KeyAccess accessOf(User user, Bytes key, AuthState state) {
    var access = KeyAccess.newBuilder().setUser(user.name());
    for (String role : user.roles()) {
      if (AuthState.isRootRole(role)) {
        access.setMayRead(true).setMayWrite(true).addGrants(Grant.newBuilder().setRole(role));
        continue;
      }
      for (var permission : roleOf(role, state).permissions()) {
        if (permission.covers(key)) {
          access
              .setMayRead(access.getMayRead() || permission.kind() != Permission.Kind.WRITE)
              .setMayWrite(access.getMayWrite() || permission.kind() != Permission.Kind.READ)
              .addGrants(
                  Grant.newBuilder().setRole(role).setPermission(AuthCodec.wireOf(permission)));
        }
      }
    }
    return access.build();
  }
}
