package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.client.KeelsonException;
import java.util.List;

/** {@code lease revoke}: ends a lease and deletes its keys. */
final class LeaseRevokeCommand implements LeaseCommand {
  @Override
  public String name() {
    return "lease revoke";
  }

  @Override
  public String synopsis() {
    return "LEASE";
  }

  @Override
  public String summary() {
    return "revoke a lease and delete its keys";
  }

  @Override
  public List<Flag> flags() {
    return List.of();
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    long id = LeaseCommand.id(name(), arguments);
    var request = LeaseRevokeRequest.newBuilder().setID(id).build();
    var answer = session.client().raw().change(LeaseGrpc.getLeaseRevokeMethod(), request);
    try {
      session.printer().leaseRevoke(id, session.await(answer));
      return 0;
    } catch (KeelsonException e) {
      throw CtlException.failed("failed to revoke lease (" + session.line(e) + ")");
    }
  }
}
