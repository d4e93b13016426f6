package dev.keelson.cli.ctl;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonException;
import io.grpc.Status;
import java.util.List;
import java.util.Locale;

/** Describes a failed call in one line. */
public final class Failures {
  /** etcd's Go client says this of every call without an answer in time. */
  public static final String TOO_LATE = "context deadline exceeded";

  static final String CHECK_THE_DATA = "; the change may have been applied: read the data to check";

  /** Begins the messages that etcd's clients know; others are shown with their code. */
  private static final String SERVER = "etcdserver: ";

  private Failures() {}

  /** The server's message as etcdctl prints it, and for Keelson's users what it means. */
  static String line(Program program, KeelsonException failure) {
    String said = String.valueOf(failure.getMessage());
    if (program == Program.ETCDCTL) {
      return likeEtcdctl(failure.code(), said);
    }
    if (said.equals(EtcdError.NO_LEADER.message())) {
      return said + ": a majority of the members is unavailable";
    }
    if (said.equals(EtcdError.PHYSICAL_COMPACTION_FAILED.message())) {
      return said + ". The compaction has taken effect in the cluster";
    }
    String line =
        failure instanceof IndefiniteException
                && !isRefusedByAlarm(failure)
                && !said.equals(EtcdError.APPLIED_ANSWER_TOO_LARGE.message())
            ? said + CHECK_THE_DATA + corruptionRemedy(said)
            : said + remedy(program, said);
    return said.equals(EtcdError.CORRUPT.message())
        ? line
            + ". The CORRUPT alarm blocks writes, and `keelson migrate` raises it too: run"
            + " `keelson doctor` for the cause"
        : line;
  }

  /** A lock reports the alarm with another code, because an earlier step may have succeeded. */
  private static boolean isRefusedByAlarm(KeelsonException failure) {
    return failure.code() == StatusCode.DATA_LOSS
        && EtcdError.CORRUPT.message().equals(failure.getMessage());
  }

  /** The same of a stream's end. */
  static String line(Program program, Status end) {
    String said = String.valueOf(end.getDescription());
    return program == Program.ETCDCTL
        ? likeEtcdctl(StatusCode.valueOf(end.getCode().name()), said)
        : said + remedy(program, said);
  }

  /** What to append to a server's message that does not say what to do; empty for etcdctl. */
  static String remedy(Program program, String said) {
    if (program == Program.ETCDCTL) {
      return "";
    }
    if (said.equals(EtcdError.MEMBER_BAD_UR_LS.message())) {
      return ": write each of --peer-urls as http://HOST:PORT or https://HOST:PORT, without a path";
    }
    if (said.equals(EtcdError.REQUEST_TOO_LARGE.message())
        || said.matches("grpc: received message larger than max \\(\\d+ vs\\. \\d+\\)")) {
      return ": the usual cause is the members' --max-request-bytes, by default 1.5 MiB. Raise it,"
          + " or split the request";
    }
    return isOutdatedToken(said)
        ? ": the token has expired or is not valid yet by the member's clock, or the user or its"
            + " password was changed. Run the command again with the current password or a new"
            + " token"
        : corruptionRemedy(said);
  }

  /** The server's message advises another member, which a cluster may not have. */
  private static String corruptionRemedy(String said) {
    return said.equals(EtcdError.MEMBER_CORRUPT.message())
        ? ". If there is no other member, run `keelson doctor` for the remedy"
        : "";
  }

  /** The reason of a canceled watch has the status code before the message. */
  private static boolean isOutdatedToken(String said) {
    return said.endsWith(EtcdError.INVALID_AUTH_TOKEN.message());
  }

  /**
   * Explains the denial of a command that only root may run.
   *
   * @throws AccessDeniedException if the failure has another cause, such as a wrong password
   */
  public static CtlException needsRoot(AccessDeniedException failure) {
    if (failure.code() != StatusCode.PERMISSION_DENIED) {
      throw failure;
    }
    return CtlException.failed(failure.getMessage() + ": this command requires the role root");
  }

  /** Suggests {@code keelson up} only to a user who has not named a cluster. */
  static String unreachable(List<String> endpoints, String reason) {
    boolean isFirstUse =
        endpoints.equals(List.of(GlobalFlags.COMMON.getFirst().initial()))
            && reason.endsWith("Connection refused");
    return "no member can be reached: "
        + reason
        + (isFirstUse ? " (set --endpoints, or start a local test cluster with `keelson up`)" : "");
  }

  /** Describes a call that may have been sent just before it was canceled. */
  static String canceledAtDialTimeout(Program program) {
    return program == Program.ETCDCTL
        ? TOO_LATE
        : "no member responded within --dial-timeout; if the command changes data, the change may"
            + " have been applied: read the data to check";
  }

  private static String likeEtcdctl(StatusCode code, String said) {
    if (said.startsWith(SERVER)) {
      return said;
    }
    return code == StatusCode.DEADLINE_EXCEEDED
        ? TOO_LATE
        : "rpc error: code = " + inGo(code) + " desc = " + said;
  }

  /** {@code InvalidArgument}, as Go names INVALID_ARGUMENT. */
  private static String inGo(StatusCode code) {
    if (code == StatusCode.CANCELLED) {
      return "Canceled";
    }
    var name = new StringBuilder();
    for (String word : code.name().split("_", -1)) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }
}
