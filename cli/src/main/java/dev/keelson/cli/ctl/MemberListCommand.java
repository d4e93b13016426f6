package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.cli.ctl.print.Format;
import java.util.List;

/** {@code member list}: lists the members of the cluster. */
final class MemberListCommand implements CtlCommand {
  @Override
  public String name() {
    return "member list";
  }

  @Override
  public String synopsis() {
    return "";
  }

  @Override
  public String summary() {
    return "list the members of the cluster";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.text("consistency", "l", "l for linearizable, s for serializable (may be stale)"));
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.values());
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    boolean local = GetCommand.isSerializable(arguments.text("consistency"));
    var request = MemberListRequest.newBuilder().setLinearizable(!local).build();
    var raw = session.client().raw();
    var method = ClusterGrpc.getMemberListMethod();
    var answer = local ? raw.readLocally(method, request) : raw.read(method, request);
    session.printer().members(session.await(answer));
    return 0;
  }
}
