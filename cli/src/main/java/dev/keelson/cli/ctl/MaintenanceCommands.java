package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmRequest.AlarmAction;
import dev.keelson.api.etcdserverpb.AlarmResponse;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.DowngradeRequest;
import dev.keelson.api.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MoveLeaderRequest;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.cli.ctl.print.AlarmAnswer;
import dev.keelson.cli.ctl.print.DowngradeAnswer;
import dev.keelson.cli.ctl.print.HeaderAnswer;
import dev.keelson.server.config.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Commands for those who run a cluster, besides the groups {@code member} and {@code endpoint}. */
final class MaintenanceCommands {
  private MaintenanceCommands() {}

  static CtlCommand compaction() {
    return new Definition(
        "compaction",
        "REVISION",
        "discard the key history before a revision",
        List.of(Flag.on("physical", "wait until the old revisions are removed from the store")),
        Definition.ANY,
        MaintenanceCommands::compact);
  }

  private static int compact(Arguments arguments, Session session) throws CtlException {
    String text = arguments.onlyWord("compaction command needs 1 argument");
    long revision;
    try {
      revision = Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw CtlException.failed("bad revision '" + text + "': must be a number");
    }
    var request =
        CompactionRequest.newBuilder()
            .setRevision(revision)
            .setPhysical(arguments.isOn("physical"))
            .build();
    var _ = session.change(KVGrpc.getCompactMethod(), request);
    session.out().line("compacted revision " + revision);
    return 0;
  }

  static List<CtlCommand> alarm() {
    return List.of(
        new Definition(
            "alarm list",
            "",
            "list active alarms",
            List.of(),
            Definition.WITHOUT_TABLE,
            (arguments, session) -> {
              arguments.requireNoWords("alarm list command accepts no arguments");
              session.printer().answer(new AlarmAnswer(alarms(session)));
              return 0;
            }),
        new Definition(
            "alarm disarm",
            "",
            "clear all alarms",
            List.of(),
            Definition.WITHOUT_TABLE,
            MaintenanceCommands::disarm));
  }

  private static AlarmResponse alarms(Session session) throws CtlException {
    var list = AlarmRequest.newBuilder().setAction(AlarmAction.GET).build();
    return session.readLocally(MaintenanceGrpc.getAlarmMethod(), list);
  }

  private static int disarm(Arguments arguments, Session session) throws CtlException {
    arguments.requireNoWords("alarm disarm command accepts no arguments");
    var ended = AlarmResponse.newBuilder();
    for (AlarmMember alarm : alarms(session).getAlarmsList()) {
      var request =
          AlarmRequest.newBuilder()
              .setAction(AlarmAction.DEACTIVATE)
              .setMemberID(alarm.getMemberID())
              .setAlarm(alarm.getAlarm())
              .build();
      ended.addAllAlarms(session.change(MaintenanceGrpc.getAlarmMethod(), request).getAlarmsList());
    }
    session.printer().answer(new AlarmAnswer(ended.build()));
    return 0;
  }

  static CtlCommand defrag() {
    return new Definition(
        "defrag",
        "",
        "free the disk space of compacted revisions now, without blocking requests",
        List.of(Endpoints.CLUSTER),
        Definition.ANY,
        MaintenanceCommands::defragment);
  }

  /** One after the other: a member may answer slowly meanwhile. */
  private static int defragment(Arguments arguments, Session session) throws CtlException {
    // A large store takes longer than the default timeout.
    var timeout =
        arguments.isGiven("command-timeout")
            ? session.settings().commandTimeout()
            : Duration.ofHours(1);
    int exitCode = 0;
    for (Session member : Endpoints.of(arguments, session, timeout)) {
      long start = System.nanoTime();
      var done =
          Endpoints.ask(
              member,
              (_, one) ->
                  one.change(
                      MaintenanceGrpc.getDefragmentMethod(),
                      DefragmentRequest.getDefaultInstance()));
      String took = "took " + GoDuration.text(Duration.ofNanos(System.nanoTime() - start));
      String whose = " etcd member[" + done.endpoint() + "]. " + took;
      if (done.answer().isPresent()) {
        session.out().line("Finished defragmenting" + whose);
      } else {
        // Whatever its result, a defragmentation changes no data.
        String cause = done.failure().replace(Failures.CHECK_THE_DATA, "");
        session.terminal().say("Failed to defragment" + whose + ". (" + cause + ")");
        exitCode = CtlException.FAILED;
      }
    }
    return exitCode;
  }

  static CtlCommand moveLeader() {
    return new Definition(
        "move-leader",
        "MEMBER",
        "transfer leadership to another member",
        List.of(),
        Definition.WITHOUT_FIELDS,
        MaintenanceCommands::moveLeader);
  }

  /** {@code status} prints names, so {@code keelson} accepts one that exactly one member has. */
  private static long memberId(String text, Session session) throws CtlException {
    if (session.call().isEtcds() || text.matches("\\p{XDigit}{12,16}")) {
      return Ids.member(text);
    }
    var members =
        session
            .readLocally(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
            .getMembersList();
    var named =
        members.stream()
            .filter(one -> one.getName().equals(text) || Long.toHexString(one.getID()).equals(text))
            .toList();
    if (named.size() > 1) {
      throw CtlException.badArgs(
          "several members are named '" + text + "'; use an ID from `keelson member list`");
    }
    return named.isEmpty() ? Ids.member(text) : named.getFirst().getID();
  }

  private static int moveLeader(Arguments arguments, Session session) throws CtlException {
    long target = memberId(arguments.onlyWord("move-leader command needs 1 argument"), session);
    List<String> endpoints = session.settings().endpoints();
    for (String endpoint : endpoints) {
      try (var one = session.at(List.of(endpoint))) {
        var status =
            one.readLocally(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        long leader = status.getLeader();
        if (leader == status.getHeader().getMemberId()) {
          var request = MoveLeaderRequest.newBuilder().setTargetID(target).build();
          var moved = one.change(MaintenanceGrpc.getMoveLeaderMethod(), request);
          String text =
              "Leadership transferred from "
                  + Long.toHexString(leader)
                  + " to "
                  + Long.toHexString(target);
          session.printer().answer(new HeaderAnswer(moved, moved.getHeader(), text));
          return 0;
        }
      }
    }
    throw CtlException.badArgs("no leader endpoint given at [" + String.join(" ", endpoints) + "]");
  }

  static List<CtlCommand> downgrade() {
    return List.of(
        downgrade(
            DowngradeAction.VALIDATE, "check whether the cluster can be downgraded to a version"),
        downgrade(
            DowngradeAction.ENABLE,
            "start a downgrade, so that members can run the previous version"),
        downgrade(DowngradeAction.CANCEL, "cancel a downgrade"));
  }

  private static CtlCommand downgrade(DowngradeAction action, String summary) {
    String step = action.name().toLowerCase(Locale.ROOT);
    boolean cancels = action == DowngradeAction.CANCEL;
    return new Definition(
        "downgrade " + step,
        cancels ? "" : "VERSION",
        summary,
        List.of(),
        Definition.WITHOUT_FIELDS,
        (arguments, session) -> {
          String version = cancels ? "" : version(arguments);
          var request = DowngradeRequest.newBuilder().setAction(action).setVersion(version).build();
          var answer = session.change(MaintenanceGrpc.getDowngradeMethod(), request);
          session.printer().answer(new DowngradeAnswer(step, answer));
          return 0;
        });
  }

  private static String version(Arguments arguments) throws CtlException {
    if (arguments.words().isEmpty()) {
      throw CtlException.badArgs("TARGET_VERSION not provided");
    }
    return arguments.onlyWord("too many arguments");
  }
}
