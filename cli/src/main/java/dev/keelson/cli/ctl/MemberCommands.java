package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MemberPromoteRequest;
import dev.keelson.api.etcdserverpb.MemberRemoveRequest;
import dev.keelson.api.etcdserverpb.MemberUpdateRequest;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.Printer.MemberChange;
import java.util.List;

/** The {@code member} commands, which list and change the members of the cluster. */
final class MemberCommands {
  private static final Flag PEER_URLS =
      Flag.text("peer-urls", "", "comma-separated peer URLs of the member");
  private static final Flag LEARNER = Flag.on("learner", "add a non-voting member (learner)");

  /** The member itself asks to vote, so its start must have the flag, too. */
  private static final Flag AUTO_PROMOTE =
      Flag.on("auto-promote", "add a learner that becomes a voter once it has caught up");

  private MemberCommands() {}

  static List<CtlCommand> all() {
    return List.of(
        new Definition(
            "member list",
            "",
            "list the members of the cluster",
            List.of(
                Flag.text(
                    "consistency", "l", "l for linearizable, s for serializable (may be stale)")),
            Definition.ANY,
            MemberCommands::list),
        new Definition(
            "member add",
            "NAME",
            "add a member and print the settings to start it with",
            List.of(PEER_URLS, LEARNER, AUTO_PROMOTE),
            Definition.WITHOUT_FIELDS,
            MemberCommands::add),
        new Definition(
            "member remove",
            "MEMBER",
            "remove a member from the cluster",
            List.of(),
            Definition.WITHOUT_FIELDS,
            MemberCommands::remove),
        new Definition(
            "member update",
            "MEMBER",
            "update the peer URLs of a member",
            List.of(PEER_URLS),
            Definition.WITHOUT_FIELDS,
            MemberCommands::update),
        new Definition(
            "member promote",
            "MEMBER",
            "promote a learner to a voting member",
            List.of(),
            Definition.WITHOUT_FIELDS,
            MemberCommands::promote));
  }

  private static int list(Arguments arguments, Session session) throws CtlException {
    boolean local = GetCommand.isSerializable(arguments.text("consistency"));
    var request = MemberListRequest.newBuilder().setLinearizable(!local).build();
    var method = ClusterGrpc.getMemberListMethod();
    var answer = local ? session.readLocally(method, request) : session.read(method, request);
    session.printer().members(answer);
    return 0;
  }

  private static int add(Arguments arguments, Session session) throws CtlException {
    if (arguments.words().isEmpty()) {
      throw CtlException.badArgs("member name not provided");
    }
    String name = arguments.onlyWord("too many arguments");
    boolean promotes = arguments.isOn(AUTO_PROMOTE.name());
    var request =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(peerUrls(arguments))
            .setIsLearner(promotes || arguments.isOn(LEARNER.name()))
            .build();
    session.printer().memberAdd(name, session.change(ClusterGrpc.getMemberAddMethod(), request));
    if (promotes && session.settings().format() == Format.SIMPLE) {
      session.out().line("ETCD_AUTO_PROMOTE=\"true\"");
    }
    return 0;
  }

  private static int remove(Arguments arguments, Session session) throws CtlException {
    long id = id(arguments);
    var request = MemberRemoveRequest.newBuilder().setID(id).build();
    var answer = session.change(ClusterGrpc.getMemberRemoveMethod(), request);
    var change =
        new MemberChange(id, "removed from", answer, answer.getHeader(), answer.getMembersList());
    session.printer().memberChange(change);
    return 0;
  }

  private static int update(Arguments arguments, Session session) throws CtlException {
    long id = id(arguments);
    var request =
        MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(peerUrls(arguments)).build();
    var answer = session.change(ClusterGrpc.getMemberUpdateMethod(), request);
    var change =
        new MemberChange(id, "updated in", answer, answer.getHeader(), answer.getMembersList());
    session.printer().memberChange(change);
    return 0;
  }

  private static int promote(Arguments arguments, Session session) throws CtlException {
    long id = id(arguments);
    var request = MemberPromoteRequest.newBuilder().setID(id).build();
    var answer = session.change(ClusterGrpc.getMemberPromoteMethod(), request);
    var change =
        new MemberChange(id, "promoted in", answer, answer.getHeader(), answer.getMembersList());
    session.printer().memberChange(change);
    return 0;
  }

  /** The member id, which is the only argument of most of them. */
  private static long id(Arguments arguments) throws CtlException {
    return Ids.member(arguments.onlyWord("member ID is not provided"));
  }

  private static List<String> peerUrls(Arguments arguments) throws CtlException {
    List<String> urls = arguments.items(PEER_URLS.name());
    if (urls.isEmpty()) {
      throw CtlException.badArgs("member peer urls not provided (--peer-urls=http://host:2380)");
    }
    return urls;
  }
}
