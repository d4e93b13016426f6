package dev.keelson.cli.ctl.print;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.cli.ctl.print.Printer.EndpointStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Prints the state of the members in lines that fit a terminal. */
public final class Overview {
  private static final List<String> HEADS =
      List.of("MEMBER", "ENDPOINT", "STATE", "VERSION", "DB SIZE", "TERM", "APPLIED");

  private final Output out;
  private final List<List<String>> rows = new ArrayList<>();

  public Overview(Output out) {
    this.out = out;
    rows.add(HEADS);
  }

  public void add(Member member, EndpointStatus answer, Optional<String> notReady) {
    StatusResponse status = answer.response();
    boolean leads = status.getLeader() == member.getID();
    String state = leads ? "leader" : status.getIsLearner() ? "learner" : "follower";
    var row = new ArrayList<String>();
    row.add(member.getName());
    row.add(answer.endpoint());
    row.add(status.getLeader() == 0 ? "no leader" : state);
    row.add(status.getVersion());
    row.add(Sizes.binary(status.getDbSize()));
    row.add(Long.toUnsignedString(status.getRaftTerm()));
    row.add(Long.toUnsignedString(status.getRaftAppliedIndex()));
    row.addAll(status.getErrorsList());
    if (status.getErrorsCount() == 0) {
      notReady.ifPresent(row::add);
    }
    rows.add(row);
  }

  /** Adds a member that returned no status. */
  public void add(Member member, String endpoint, String why) {
    String name = member.getName().isEmpty() ? Hex.id(member.getID()) : member.getName();
    rows.add(List.of(name, endpoint, why));
  }

  public void print() {
    Columns.print(out, rows);
  }
}
