package dev.keelson.server.api.service;

import dev.keelson.api.command.VersionChange;
import dev.keelson.api.etcdserverpb.DowngradeRequest;
import dev.keelson.api.etcdserverpb.DowngradeResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.QuotaCommands;
import dev.keelson.server.state.apply.VersionRegister;
import dev.keelson.server.state.quota.QuotaRules;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Whether the cluster can go back to the version before, and the begin and end of that, with the
 * answers and refusals of etcd.
 *
 * @param version as of the last applied entry
 */
record Downgrade(
    Replica replica,
    Proposals proposals,
    Supplier<ClusterVersion> version,
    Supplier<QuotaRules> quotas,
    ResponseHeaders headers) {
  /** A semantic version, of which the last number may be left out; it does not count. */
  private static final Pattern VERSION =
      Pattern.compile("(\\d{1,4})\\.(\\d{1,4})(\\.\\d{1,9}([-+][0-9A-Za-z.+-]+)?)?");

  private static final String MAJOR = "3";

  /** A version that is none of ours. */
  private static final int FOREIGN = -1;

  void answer(DowngradeRequest request, CallContext call, Answer<DowngradeResponse> answer) {
    switch (request.getAction()) {
      case VALIDATE, ENABLE -> {
        var wanted = minorOf(request.getVersion());
        if (wanted.isEmpty()) {
          answer.fail(EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT);
        } else {
          replica.awaitReadIndex(
              call.then(answer, unused -> check(request, wanted.getAsInt(), call, answer)));
        }
      }
      // Where none is under way, too: another member may think so that was an older one meanwhile.
      case CANCEL ->
          propose(VersionChange.newBuilder().setEndDowngrade(true).build(), call, answer);
      case UNRECOGNIZED -> answer.fail(StatusCode.UNKNOWN, "etcdserver: unknown method");
    }
  }

  private static OptionalInt minorOf(String text) {
    var parts = VERSION.matcher(text);
    if (!parts.matches()) {
      return OptionalInt.empty();
    }
    return OptionalInt.of(
        parts.group(1).equals(MAJOR) ? Integer.parseInt(parts.group(2)) : FOREIGN);
  }

  private void check(
      DowngradeRequest request, int wanted, CallContext call, Answer<DowngradeResponse> answer) {
    var now = version.get();
    var refusal = now.refusal(wanted);
    if (refusal.isPresent()) {
      answer.fail(refusal.get());
    } else if (!quotas.get().isEmpty()) {
      answer.fail(StatusCode.FAILED_PRECONDITION, QuotaCommands.NO_DOWNGRADE);
    } else if (request.getAction() == DowngradeRequest.DowngradeAction.VALIDATE) {
      answer.success(response(now));
    } else {
      propose(VersionChange.newBuilder().setDowngradeTo(wanted).build(), call, answer);
    }
  }

  private void propose(VersionChange change, CallContext call, Answer<DowngradeResponse> answer) {
    proposals.propose(
        VersionRegister.command(change),
        call,
        answer,
        ApplyResult.VersionDone.class,
        done -> answer.success(response(done.version())));
  }

  private DowngradeResponse response(ClusterVersion now) {
    return DowngradeResponse.newBuilder()
        .setHeader(headers.now())
        .setVersion(ClusterVersion.text(now.minor()))
        .build();
  }
}
