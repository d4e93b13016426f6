package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberRemoveRequest;
import java.util.List;

/** {@code member remove}: removes a member for good. */
final class MemberRemoveCommand implements MemberCommand {
  @Override
  public String name() {
    return "member remove";
  }

  @Override
  public String synopsis() {
    return "MEMBER";
  }

  @Override
  public String summary() {
    return "remove a member from the cluster";
  }

  @Override
  public List<Flag> flags() {
    return List.of();
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    long id = MemberCommand.id(arguments);
    var request = MemberRemoveRequest.newBuilder().setID(id).build();
    session
        .printer()
        .memberRemove(id, session.change(ClusterGrpc.getMemberRemoveMethod(), request));
    return 0;
  }
}
