package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.server.health.Condition;
import java.util.Optional;

/**
 * A member as its cluster lists it, and the probe of the process that stands for it.
 *
 * @param probe empty if no address of it is known, or if its address leads to another member
 */
public record ExaminedMember(Member member, Optional<Probe> probe) {
  /** An endpoint whose cluster is unknown, named by its address. */
  static ExaminedMember of(Probe probe) {
    var member = Member.newBuilder().setName(probe.endpoint()).addClientURLs(probe.endpoint());
    return new ExaminedMember(member.setID(probe.memberId().orElse(0)).build(), Optional.of(probe));
  }

  public String name() {
    return member.getName().isEmpty() ? id() : member.getName();
  }

  /** As the {@code member} commands take it. */
  public String id() {
    return Long.toHexString(member.getID());
  }

  MetricsPage metrics() {
    return probe.map(Probe::metrics).orElse(MetricsPage.EMPTY);
  }

  /** False for etcd, and for releases that do not report conditions. */
  boolean has(Condition condition) {
    return metrics().named("keelson_member_condition").stream()
        .anyMatch(sample -> sample.value() > 0 && sample.label("condition").equals(condition.id()));
  }

  boolean votes() {
    return !member.getIsLearner();
  }

  boolean sheds() {
    return probe.filter(one -> one.pages().sheds()).isPresent();
  }

  public boolean serves() {
    return probe.filter(Probe::serves).isPresent();
  }
}
