package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.cli.ctl.print.Format;
import java.util.List;

/** {@code member add}: adds a member, which must be started afterwards. */
final class MemberAddCommand implements MemberCommand {
  private static final Flag LEARNER = Flag.on("learner", "add a non-voting member (learner)");

  /** The member itself asks to vote, so its start must have the flag, too. */
  private static final Flag AUTO_PROMOTE =
      Flag.on("auto-promote", "add a learner that becomes a voter once it has caught up");

  @Override
  public String name() {
    return "member add";
  }

  @Override
  public String synopsis() {
    return "NAME";
  }

  @Override
  public String summary() {
    return "add a member and print the settings to start it with";
  }

  @Override
  public List<Flag> flags() {
    return List.of(PEER_URLS, LEARNER, AUTO_PROMOTE);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    if (arguments.words().isEmpty()) {
      throw CtlException.badArgs("member name not provided");
    }
    if (arguments.words().size() > 1) {
      throw CtlException.badArgs("too many arguments");
    }
    boolean promotes = arguments.isOn(AUTO_PROMOTE.name());
    var request =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(MemberCommand.peerUrls(arguments))
            .setIsLearner(promotes || arguments.isOn(LEARNER.name()))
            .build();
    session
        .printer()
        .memberAdd(
            arguments.words().getFirst(),
            session.change(ClusterGrpc.getMemberAddMethod(), request));
    if (promotes && session.settings().format() == Format.SIMPLE) {
      session.out().line("ETCD_AUTO_PROMOTE=\"true\"");
    }
    return 0;
  }
}
