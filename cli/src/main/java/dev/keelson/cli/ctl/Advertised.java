package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.client.RawCalls;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A client URL from a member list. From this machine it may lead to another cluster, as {@code
 * localhost} does if the list was read through a tunnel.
 */
public record Advertised(String url, Member member, long clusterId) {
  /** All client URLs of a member list. */
  public static List<Advertised> in(MemberListResponse list) {
    long clusterId = list.getHeader().getClusterId();
    return list.getMembersList().stream()
        .flatMap(
            member ->
                member.getClientURLsList().stream()
                    .map(url -> new Advertised(url, member, clusterId)))
        .toList();
  }

  /** Asks the endpoint who it is. Learners do not list members, and a status may require root. */
  CompletableFuture<ResponseHeader> header(RawCalls calls) {
    return member.getIsLearner()
        ? calls
            .readLocally(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
            .thenApply(StatusResponse::getHeader)
        : calls
            .readLocally(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
            .thenApply(MemberListResponse::getHeader);
  }
}
