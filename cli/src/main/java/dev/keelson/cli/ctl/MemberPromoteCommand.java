package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberPromoteRequest;
import java.util.List;

/** {@code member promote}: promotes a learner to a voter. */
final class MemberPromoteCommand implements MemberCommand {
  @Override
  public String name() {
    return "member promote";
  }

  @Override
  public String synopsis() {
    return "MEMBER";
  }

  @Override
  public String summary() {
    return "promote a learner to a voting member";
  }

  @Override
  public List<Flag> flags() {
    return List.of();
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    long id = MemberCommand.id(arguments);
    var request = MemberPromoteRequest.newBuilder().setID(id).build();
    session
        .printer()
        .memberPromote(id, session.change(ClusterGrpc.getMemberPromoteMethod(), request));
    return 0;
  }
}
