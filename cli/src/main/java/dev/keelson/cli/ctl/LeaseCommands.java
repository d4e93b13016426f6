package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseLeasesRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.Hex;
import dev.keelson.client.KeelsonException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The {@code lease} commands, which create, renew, inspect and revoke leases. */
final class LeaseCommands {
  private static final List<Format> FORMATS = List.of(Format.SIMPLE, Format.JSON, Format.FIELDS);

  /** Renewals within the lease's time to live. */
  private static final int RENEWALS = 3;

  private LeaseCommands() {}

  static List<CtlCommand> all() {
    return List.of(
        new Definition(
            "lease grant",
            "TTL   (in seconds)",
            "create a lease",
            List.of(),
            FORMATS,
            LeaseCommands::grant),
        new Definition(
            "lease revoke",
            "LEASE",
            "revoke a lease and delete its keys",
            List.of(),
            FORMATS,
            LeaseCommands::revoke),
        new Definition(
            "lease timetolive",
            "LEASE",
            "show the remaining TTL of a lease",
            List.of(Flag.on("keys", "also list the keys attached to the lease")),
            FORMATS,
            LeaseCommands::timeToLive),
        new Definition(
            "lease list", "", "list all leases", List.of(), FORMATS, LeaseCommands::list),
        new Definition(
            "lease keep-alive",
            "LEASE",
            "keep a lease alive until Ctrl-C",
            List.of(Flag.on("once", "renew the lease once and exit")),
            FORMATS,
            LeaseCommands::keepAlive));
  }

  private static int grant(Arguments arguments, Session session) throws CtlException {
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

  private static int revoke(Arguments arguments, Session session) throws CtlException {
    long id = id("lease revoke", arguments);
    var request = LeaseRevokeRequest.newBuilder().setID(id).build();
    var answer = session.client().raw().change(LeaseGrpc.getLeaseRevokeMethod(), request);
    try {
      session.printer().leaseRevoke(id, session.await(answer));
      return 0;
    } catch (KeelsonException e) {
      throw CtlException.failed("failed to revoke lease (" + session.line(e) + ")");
    }
  }

  private static int timeToLive(Arguments arguments, Session session) throws CtlException {
    boolean keys = arguments.isOn("keys");
    var request =
        LeaseTimeToLiveRequest.newBuilder()
            .setID(id("lease timetolive", arguments))
            .setKeys(keys)
            .build();
    var method = session.incremental(LeaseGrpc.getLeaseTimeToLiveMethod());
    var response = await(session, session.client().raw().read(method, request));
    session.printer().leaseTimeToLive(ResponseReader.timeToLive(response), keys);
    return 0;
  }

  private static int list(Arguments arguments, Session session) throws CtlException {
    var answer =
        session
            .client()
            .raw()
            .read(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
    session.printer().leases(await(session, answer));
    return 0;
  }

  private static int keepAlive(Arguments arguments, Session session) throws CtlException {
    long id = id("lease keep-alive", arguments);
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
    Duration wait = Duration.ofSeconds(1);
    while (true) {
      try (var stream = new Stream<>(session.client().raw(), LeaseGrpc.getLeaseKeepAliveMethod())) {
        stream.send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        // A renewal can be repeated. Closing the stream makes the client avoid its member.
        boolean isLast = wait.compareTo(timeout) >= 0;
        var renewed = stream.next(isLast ? timeout : wait);
        if (renewed.isEmpty()) {
          if (!isLast) {
            wait = wait.multipliedBy(2);
            continue;
          }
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

  /** Waits for an answer. A connection that fails has its own exit code. */
  private static <T> T await(Session session, CompletableFuture<T> answer) throws CtlException {
    try {
      return session.await(answer);
    } catch (KeelsonException e) {
      throw new CtlException(CtlException.BAD_CONNECTION, session.line(e));
    }
  }

  /** The lease id, which is the only argument. */
  private static long id(String command, Arguments arguments) throws CtlException {
    return Ids.lease(arguments.onlyWord(command + " command needs lease ID as argument"));
  }
}
