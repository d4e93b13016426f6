package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.print.Hex;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** {@code lease keep-alive}: renews a lease until it is interrupted or the lease ends. */
final class LeaseKeepAliveCommand implements LeaseCommand {
  /** Renewals within the lease's time to live. */
  private static final int RENEWALS = 3;

  @Override
  public String name() {
    return "lease keep-alive";
  }

  @Override
  public String synopsis() {
    return "LEASE";
  }

  @Override
  public String summary() {
    return "keep a lease alive until Ctrl-C";
  }

  @Override
  public List<Flag> flags() {
    return List.of(Flag.on("once", "renew the lease once and exit"));
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    long id = LeaseCommand.id(name(), arguments);
    boolean once = arguments.isOn("once");
    session.terminateOnSignal();
    var reconnects = new Reconnects(session);
    try {
      while (true) {
        long ttl = renew(id, session, reconnects);
        if (ttl <= 0 && once) {
          throw new CtlException(CtlException.BAD_CONNECTION, EtcdError.LEASE_NOT_FOUND.message());
        }
        if (ttl <= 0) {
          session.out().line("lease " + Hex.padded(id) + " expired or revoked.");
          return 0;
        }
        if (once) {
          return 0;
        }
        session.out().flush();
        TimeUnit.SECONDS.sleep(Math.max(1, ttl / RENEWALS));
      }
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }

  /**
   * Renews the lease at the first member that answers; returns its time to live, not positive if it
   * is gone.
   */
  private static long renew(long id, Session session, Reconnects reconnects)
      throws CtlException, InterruptedException {
    Duration timeout = session.settings().commandTimeout();
    while (true) {
      try (var stream = new Stream<>(session.client().raw(), LeaseGrpc.getLeaseKeepAliveMethod())) {
        stream.send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        var renewed = stream.next(timeout);
        if (renewed.isEmpty()) {
          throw new CtlException(
              CtlException.BAD_CONNECTION, "no response within " + timeout.toSeconds() + " s");
        }
        reconnects.succeeded();
        long ttl = renewed.get().getTTL();
        if (ttl > 0) {
          session.printer().leaseKeepAlive(renewed.get());
        }
        return ttl;
      } catch (Stream.Ended e) {
        reconnects.after(e.status());
      }
    }
  }
}
