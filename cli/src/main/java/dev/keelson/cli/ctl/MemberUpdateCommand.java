package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberUpdateRequest;
import java.util.List;

/** {@code member update}: changes a member's peer URLs. */
final class MemberUpdateCommand implements MemberCommand {
  @Override
  public String name() {
    return "member update";
  }

  @Override
  public String synopsis() {
    return "MEMBER";
  }

  @Override
  public String summary() {
    return "update the peer URLs of a member";
  }

  @Override
  public List<Flag> flags() {
    return List.of(PEER_URLS);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    long id = MemberCommand.id(arguments);
    var request =
        MemberUpdateRequest.newBuilder()
            .setID(id)
            .addAllPeerURLs(MemberCommand.peerUrls(arguments))
            .build();
    session
        .printer()
        .memberUpdate(id, session.change(ClusterGrpc.getMemberUpdateMethod(), request));
    return 0;
  }
}
