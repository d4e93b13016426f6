package dev.keelson.server.api.http;

import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.server.cluster.NotReadyReason;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** GET /health: whether this member can serve, for load balancers and old clients. */
public final class HealthEndpoint implements HttpEndpoint {
  /** In the order of the check (OP31). */
  private static final List<AlarmType> ALARMS = List.of(AlarmType.NOSPACE, AlarmType.CORRUPT);

  private static final String STALLED = "STALLED";

  /** The log and the metrics tell which; anyone may ask here. */
  private static final String CERTIFICATE = "CERTIFICATE PROBLEM";

  private final HealthReads reads;
  private final HealthMeasures measures;
  private final BooleanSupplier certificateProblem;

  /**
   * Answers from these reads.
   *
   * @param certificateProblem whether a certificate file cannot be used, or has expired: the member
   *     serves on with the last good one
   */
  public HealthEndpoint(
      HealthReads reads, HealthMeasures measures, BooleanSupplier certificateProblem) {
    this.reads = reads;
    this.measures = measures;
    this.certificateProblem = certificateProblem;
  }

  @Override
  public void answer(HttpQuery query) {
    var excluded = query.all("exclude");
    for (var alarm : ALARMS) {
      if (reads.isRaised(alarm) && !excluded.contains(alarm.name())) {
        query.reply().accept(reply(Optional.of("ALARM " + alarm)));
        return;
      }
    }
    // Liveness probes ask for a serializable check, which must not depend on the other members.
    var standstill =
        reads
            .standstill()
            .filter(reason -> !(reason.servesReads() && query.isTrue("serializable")));
    if (standstill.isPresent() && !excluded.contains(STALLED)) {
      query.reply().accept(notReady(standstill.get()));
    } else if (!reads.hasLeader() && !query.isTrue("serializable")) {
      query.reply().accept(reply(Optional.of("RAFT NO LEADER")));
    } else if (!reads.hasJoined()) {
      query.reply().accept(notReady(NotReadyReason.Code.NOT_JOINED.with()));
    } else if (query.isTrue("serializable")) {
      query.reply().accept(reply(reads.serializable().map(HealthEndpoint::rangeError)));
    } else {
      reads.linearizable(
          query.connection(),
          error -> query.reply().accept(reply(error.map(HealthEndpoint::rangeError))));
    }
  }

  private static String rangeError(String error) {
    return "RANGE ERROR:" + error;
  }

  /** The body for a member that does not serve. */
  public static String unhealthy(NotReadyReason reason) {
    return unhealthy(reason.healthText(), ",\"code\":\"" + reason.code().id() + "\"");
  }

  /** A reason may quote names that peers have chosen. */
  private static String unhealthy(String reason, String moreFields) {
    String escaped = reason.replaceAll("[\"\\\\]", "\\\\$0").replaceAll("\\p{Cntrl}", " ");
    return "{\"health\":\"false\",\"reason\":\"%s\"%s}%n".formatted(escaped, moreFields);
  }

  private HttpReply notReady(NotReadyReason reason) {
    measures.answered(false);
    return HttpReply.plain(503, unhealthy(reason));
  }

  /** For the reasons that etcd has too, with exactly its body. */
  private HttpReply reply(Optional<String> reason) {
    measures.answered(reason.isEmpty());
    return reason
        .map(text -> HttpReply.plain(503, unhealthy(text, "")))
        .orElseGet(
            () ->
                HttpReply.text(
                    200,
                    "{\"health\":\"true\",\"reason\":\"%s\"}"
                        .formatted(certificateProblem.getAsBoolean() ? CERTIFICATE : "")));
  }
}
