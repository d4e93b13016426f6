package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import java.util.List;

/** {@code lease timetolive}: prints the remaining time of a lease. */
final class LeaseTimeToLiveCommand implements LeaseCommand {
  @Override
  public String name() {
    return "lease timetolive";
  }

  @Override
  public String synopsis() {
    return "LEASE";
  }

  @Override
  public String summary() {
    return "show the remaining TTL of a lease";
  }

  @Override
  public List<Flag> flags() {
    return List.of(Flag.on("keys", "also list the keys attached to the lease"));
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    boolean keys = arguments.isOn("keys");
    var request =
        LeaseTimeToLiveRequest.newBuilder()
            .setID(LeaseCommand.id(name(), arguments))
            .setKeys(keys)
            .build();
    var method = session.incremental(LeaseGrpc.getLeaseTimeToLiveMethod());
    var response = LeaseCommand.await(session, session.client().raw().read(method, request));
    session.printer().leaseTimeToLive(ResponseReader.timeToLive(response), keys);
    return 0;
  }
}
