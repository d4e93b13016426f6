package dev.keelson.cli.pod;

import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthStatusRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.client.ClusterMember;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Changes to the cluster of a StatefulSet. Each can be interrupted and repeated. */
record ClusterAdmin(KeelsonClient client, Pods pods, Consumer<String> log) {
  static final String ROOT = "root";
  private static final String PASSWORD_VARIABLE = "ROOT_PASSWORD";

  /** Empty if the chart does not manage authentication. */
  static Optional<String> rootPassword() throws IOException {
    String password = System.getenv(PASSWORD_VARIABLE);
    if ("".equals(password)) {
      throw new IOException(PASSWORD_VARIABLE + " is empty: put a password in its Secret");
    }
    return Optional.ofNullable(password);
  }

  Cluster cluster() {
    return cluster(true);
  }

  /** Unless the read is linearizable, a member without a quorum responds too. */
  Cluster cluster(boolean linearizable) {
    var request = MemberListRequest.newBuilder().setLinearizable(linearizable).build();
    var method = ClusterGrpc.getMemberListMethod();
    var raw = client.raw();
    var response =
        await(linearizable ? raw.read(method, request) : raw.readLocally(method, request));
    return pods.cluster(response.getHeader().getClusterId());
  }

  /** The members whose pods do not exist at this size, highest ordinal first. */
  List<ClusterMember> surplus(int replicas) {
    return client.cluster().members().stream()
        .filter(member -> ordinal(member) >= replicas)
        .sorted(Comparator.comparingInt(this::ordinal).reversed())
        .toList();
  }

  /** Learners beyond this size are left from an attempt to scale, and have no pod. */
  boolean haveAllJoined(int replicas) {
    return client.cluster().members().stream()
        .noneMatch(member -> member.learner() && ordinal(member) < replicas);
  }

  void remove(ClusterMember member) {
    client.cluster().remove(member.id());
    log.accept("removed the member of pod " + ordinal(member));
  }

  /** Learners do not count towards the quorum, so a pod that never starts does no harm. */
  void addMissing(int replicas) {
    var present = client.cluster().members().stream().map(this::ordinal).toList();
    for (int ordinal = 0; ordinal < replicas; ordinal++) {
      if (!present.contains(ordinal)) {
        client.cluster().add(List.of(pods.peerUrl(ordinal)), true);
        log.accept("added pod " + ordinal + " as a learner");
      }
    }
  }

  private int ordinal(ClusterMember member) {
    return pods.ordinalOf(member.peerUrls()).orElse(-1);
  }

  boolean isAuthEnabled() {
    var request = AuthStatusRequest.getDefaultInstance();
    return await(client.raw().read(AuthGrpc.getAuthStatusMethod(), request)).getEnabled();
  }

  void enableAuth(String password) {
    if (isAuthEnabled()) {
      return;
    }
    var user = AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(password);
    if (!create(AuthGrpc.getUserAddMethod(), user.build(), EtcdError.USER_ALREADY_EXIST)) {
      setRootPassword(password);
    }
    var role = AuthRoleAddRequest.newBuilder().setName(ROOT);
    create(AuthGrpc.getRoleAddMethod(), role.build(), EtcdError.ROLE_ALREADY_EXIST);
    var grant = AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT);
    change(AuthGrpc.getUserGrantRoleMethod(), grant.build());
    change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    log.accept("enabled authentication");
  }

  void setRootPassword(String password) {
    var change = AuthUserChangePasswordRequest.newBuilder().setName(ROOT).setPassword(password);
    change(AuthGrpc.getUserChangePasswordMethod(), change.build());
  }

  /** Returns false if it exists already. */
  private <Q> boolean create(MethodDescriptor<Q, ?> method, Q request, EtcdError exists) {
    try {
      change(method, request);
      return true;
    } catch (KeelsonException e) {
      if (exists.message().equals(e.getMessage())) {
        return false;
      }
      throw e;
    }
  }

  private <Q> void change(MethodDescriptor<Q, ?> method, Q request) {
    var _ = await(client.raw().change(method, request));
  }

  private static <T> T await(CompletableFuture<T> response) {
    try {
      return response.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof KeelsonException failure ? failure : e;
    }
  }
}
