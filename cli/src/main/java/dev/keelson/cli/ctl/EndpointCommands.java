package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.HashKVRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.Endpoints.Asked;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.HashAnswer;
import dev.keelson.cli.ctl.print.HashAnswer.EndpointHash;
import dev.keelson.cli.ctl.print.HealthAnswer;
import dev.keelson.cli.ctl.print.HealthAnswer.Health;
import dev.keelson.cli.ctl.print.Printer.EndpointStatus;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.config.GoDuration;
import java.time.Duration;
import java.util.List;

/** The group {@code endpoint}: asks each of several members by itself. */
final class EndpointCommands {
  private static final ByteString HEALTH_KEY = ByteString.copyFromUtf8("health");

  private EndpointCommands() {}

  static List<CtlCommand> all() {
    return List.of(
        new Definition(
            "endpoint health",
            "",
            "check the health of each endpoint",
            List.of(Endpoints.CLUSTER),
            Definition.WITHOUT_PROTOBUF,
            EndpointCommands::health),
        new Definition(
            "endpoint status",
            "",
            "show the status of each endpoint",
            List.of(Endpoints.CLUSTER),
            Definition.WITHOUT_PROTOBUF,
            EndpointCommands::status),
        new Definition(
            "endpoint hashkv",
            "",
            "print a hash of each endpoint's key history, for comparison",
            List.of(
                Endpoints.CLUSTER,
                Flag.number("rev", 0, "hash up to this revision; 0 means the latest")),
            Definition.WITHOUT_PROTOBUF,
            EndpointCommands::hash));
  }

  private static int health(Arguments arguments, Session session) throws CtlException {
    List<Health> all =
        Endpoints.ask(arguments, session, EndpointCommands::check).stream()
            .map(one -> one.answer().orElseGet(() -> new Health(one.endpoint(), "", one.failure())))
            .toList();
    if (session.settings().format() == Format.SIMPLE) {
      all.stream()
          .filter(one -> !one.isGood())
          .forEach(
              one ->
                  session
                      .terminal()
                      .say(
                          one.endpoint()
                              + " is unhealthy: failed to commit proposal: "
                              + one.error()));
    }
    session.printer().answer(new HealthAnswer(all));
    if (!all.stream().allMatch(Health::isGood)) {
      throw CtlException.failed("unhealthy cluster");
    }
    return 0;
  }

  /** Reads any key: that needs a leader and a majority. */
  private static Health check(String endpoint, Session session) throws CtlException {
    long start = System.nanoTime();
    String error = "";
    try {
      var calls = session.client().raw();
      start = System.nanoTime(); // without the client's start and the check of the cluster ID
      var any = RangeRequest.newBuilder().setKey(HEALTH_KEY).build();
      var _ = session.await(calls.read(KVGrpc.getRangeMethod(), any));
    } catch (AccessDeniedException e) {
      // A refusal for lack of a permission needs the same.
      error = EtcdError.PERMISSION_DENIED.message().equals(e.getMessage()) ? "" : session.line(e);
    } catch (KeelsonException e) {
      error = session.line(e);
    } catch (CtlException e) {
      error = e.line();
    }
    String took = GoDuration.text(Duration.ofNanos(System.nanoTime() - start));
    return new Health(endpoint, took, error.isEmpty() ? alarms(session) : error);
  }

  private static String alarms(Session session) throws CtlException {
    var calls = session.client().raw();
    try {
      var found =
          session.await(
              calls.readLocally(
                  MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()));
      if (found.getAlarmsCount() == 0) {
        return "";
      }
      var text = new StringBuilder("Active Alarm(s): ");
      for (AlarmMember alarm : found.getAlarmsList()) {
        boolean known = alarm.getAlarm() != AlarmType.UNRECOGNIZED;
        text.append(known ? alarm.getAlarm().name() : "UNKNOWN").append(' ');
      }
      return text.toString();
    } catch (KeelsonException e) {
      return "Unable to fetch the alarm list";
    }
  }

  private static int status(Arguments arguments, Session session) throws CtlException {
    var method = MaintenanceGrpc.getStatusMethod();
    List<Asked<EndpointStatus>> all =
        Endpoints.ask(
            arguments,
            session,
            (endpoint, one) -> {
              var request = StatusRequest.getDefaultInstance();
              var answer = one.readLocally(method, request);
              return new EndpointStatus(endpoint, answer);
            });
    Endpoints.sayFailures(all, "Failed to get the status of endpoint ", session);
    session.printer().statuses(Endpoints.answers(all));
    return Endpoints.answers(all).size() == all.size() ? 0 : CtlException.FAILED;
  }

  private static int hash(Arguments arguments, Session session) throws CtlException {
    var method = MaintenanceGrpc.getHashKVMethod();
    var request = HashKVRequest.newBuilder().setRevision(arguments.number("rev")).build();
    List<Asked<EndpointHash>> all =
        Endpoints.ask(
            arguments,
            session,
            (endpoint, one) -> new EndpointHash(endpoint, one.readLocally(method, request)));
    Endpoints.sayFailures(all, "Failed to get the hash of endpoint ", session);
    session.printer().answer(new HashAnswer(Endpoints.answers(all)));
    List<String> failures = all.stream().map(Asked::failure).filter(why -> !why.isEmpty()).toList();
    if (!failures.isEmpty()) {
      throw CtlException.failed(failures.getLast());
    }
    return 0;
  }
}
