package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import java.util.List;

/** {@code lease grant}: creates a lease that ends unless it is renewed. */
final class LeaseGrantCommand implements LeaseCommand {
  @Override
  public String name() {
    return "lease grant";
  }

  @Override
  public String synopsis() {
    return "TTL   (in seconds)";
  }

  @Override
  public String summary() {
    return "create a lease";
  }

  @Override
  public List<Flag> flags() {
    return List.of();
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String text = arguments.onlyWord("lease grant command needs TTL argument");
    long ttl;
    try {
      ttl = Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw CtlException.badArgs("bad TTL '" + text + "', expecting seconds");
    }
    var request = LeaseGrantRequest.newBuilder().setTTL(ttl).build();
    session.printer().leaseGrant(session.change(LeaseGrpc.getLeaseGrantMethod(), request));
    return 0;
  }
}
