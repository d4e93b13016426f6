package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.console.RightsRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.status.EtcdError;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.InvalidRequestException;
import dev.keelson.client.UnsupportedException;
import io.grpc.Status;
import java.util.List;
import java.util.Set;

/**
 * Checks the cluster of an advertised address without credentials, so that a wrong address does not
 * receive them. The server's response is trusted: only TLS protects against a server that lies.
 */
public final class AnonymousCheck {

  /** A call that returns the cluster ID, or 0. */
  private interface Question {
    long ask(Session session) throws CtlException;
  }

  /** In this order, because a refused call appears in the audit log. */
  private static final List<Question> QUESTIONS =
      List.of(AnonymousCheck::rights, AnonymousCheck::status, AnonymousCheck::watch);

  /** Unlike a lost connection, these show that the server reports nothing without a user. */
  private static final Set<Status.Code> REFUSALS =
      Set.of(
          Status.Code.UNIMPLEMENTED,
          Status.Code.UNAUTHENTICATED,
          Status.Code.PERMISSION_DENIED,
          Status.Code.INVALID_ARGUMENT);

  private AnonymousCheck() {}

  /**
   * Whether the session's only endpoint belongs to another cluster. False if it responds but does
   * not report its cluster, like a learner that requires a login and ignores the header.
   */
  public static boolean isOfOtherCluster(Session session, long clusterId) throws CtlException {
    try (var anonymous = session.with(session.settings().withoutLogin())) {
      anonymous.requireCluster(clusterId);
      for (var question : QUESTIONS) {
        try {
          long id = question.ask(anonymous);
          if (id != 0) {
            return id != clusterId;
          }
        } catch (AccessDeniedException | InvalidRequestException | UnsupportedException e) {
          if (EtcdError.OTHER_CLUSTER.message().equals(e.getMessage())) {
            return true;
          }
        }
      }
      return false;
    }
  }

  /** Whether the session has credentials that its only endpoint must not receive. */
  public static boolean forbidsLogin(Session session, long clusterId) throws CtlException {
    return session.settings().login().isPresent() && isOfOtherCluster(session, clusterId);
  }

  /**
   * Like {@link #forbidsLogin}, but fails at once if the endpoint refuses the connection, instead
   * of trying until the dial timeout.
   */
  public static boolean forbidsLoginWithoutRetry(Session session, long clusterId)
      throws CtlException {
    if (session.settings().login().isPresent()) {
      requireConnection(session);
    }
    return forbidsLogin(session, clusterId);
  }

  private static void requireConnection(Session session) throws CtlException {
    try (var anonymous = session.with(session.settings().withoutLogin());
        var call = Stream.local(anonymous.client().raw(), InspectGrpc.getRightsMethod(), 1)) {
      call.sendLast(RightsRequest.getDefaultInstance());
      if (call.next(session.settings().commandTimeout()).isEmpty()) {
        throw CtlException.failed("request timed out");
      }
    } catch (Stream.Ended e) {
      if (e.status().getCode() == Status.Code.UNAVAILABLE
          && !EtcdError.NOT_SUPPORTED_FOR_LEARNER.message().equals(e.status().getDescription())) {
        throw CtlException.failed(String.valueOf(e.status().getDescription()));
      }
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }

  private static long rights(Session session) throws CtlException {
    var request = RightsRequest.getDefaultInstance();
    return session.readLocally(InspectGrpc.getRightsMethod(), request).getHeader().getClusterId();
  }

  /** Needs no user in etcd 3.4, and is the only one of these calls that its learners serve. */
  private static long status(Session session) throws CtlException {
    var request = StatusRequest.getDefaultInstance();
    return session
        .readLocally(MaintenanceGrpc.getStatusMethod(), request)
        .getHeader()
        .getClusterId();
  }

  /** Even the response that refuses a watch has a header, and it needs no leader. */
  private static long watch(Session session) throws CtlException {
    var create =
        WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("cluster-id-check"));
    try (var stream = Stream.local(session.client().raw(), WatchGrpc.getWatchMethod(), 1)) {
      stream.send(WatchRequest.newBuilder().setCreateRequest(create).build());
      return stream
          .next(session.settings().commandTimeout())
          .orElseThrow(() -> CtlException.failed(Failures.TOO_LATE))
          .getHeader()
          .getClusterId();
    } catch (Stream.Ended e) {
      String said = String.valueOf(e.status().getDescription());
      if (said.equals(EtcdError.NOT_SUPPORTED_FOR_LEARNER.message())
          || REFUSALS.contains(e.status().getCode())) {
        return 0;
      }
      throw CtlException.failed(said);
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }
}
