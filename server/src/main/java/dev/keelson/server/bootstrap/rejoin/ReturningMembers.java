package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberPlan;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.NotReadyReason.Code;
import dev.keelson.server.cluster.ReconfigurationRules;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.replication.replica.MembershipLog;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.support.log.LogLimiter;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a leader does for a process that lost its data: it adds the process under a new id, and
 * removes the ids that it had. The process must answer at the peer URLs on record, and keeps those
 * URLs whatever it claims. It asks again until it is done. Thread-safe, and never blocks.
 */
public final class ReturningMembers {
  private static final Logger log = LoggerFactory.getLogger(ReturningMembers.class);

  /** All that want one name have asked within it, and the member that has it has connected. */
  private static final long SETTLED_NANOS = 5_000_000_000L;

  /** A process that did not ask for so long has gone. */
  private static final long GONE_NANOS = 2 * SETTLED_NANOS;

  /** How long a replacement waits for another one, which may never catch up. */
  private static final long TURN_NANOS = 120 * SETTLED_NANOS;

  private final Replica replica;
  private final Supplier<MemberTable> members;
  private final ReconfigurationRules rules;
  private final MembershipLog changes;
  private final AddressProof proof;
  private final Clock clock;
  private final LogLimiter limiter;
  private final AtomicLong replacements = new AtomicLong();

  /** The process that asks last for each name of a member; guarded by this. */
  private final Map<String, Claim> claims = new HashMap<>();

  private volatile boolean underWay;

  /**
   * A process that wants a name.
   *
   * @param since when nothing stood against it any more
   */
  private record Claim(long id, long since, long heard) {}

  public ReturningMembers(
      Replica replica,
      Supplier<MemberTable> members,
      ReconfigurationRules rules,
      MembershipLog changes,
      AddressProof proof,
      Clock clock) {
    this.replica = replica;
    this.members = members;
    this.rules = rules;
    this.changes = changes;
    this.proof = proof;
    this.clock = clock;
    this.limiter = new LogLimiter(clock);
  }

  /** How many members this one has replaced as the leader. */
  public long replacements() {
    return replacements.get();
  }

  /**
   * A process asks to be a member again.
   *
   * @return what it waits for; empty if for nothing but its data, or if another member leads
   */
  public synchronized Optional<NotReadyReason> heard(Returning returning) {
    var status = replica.status();
    if (!status.isLeader()) {
      return status.hasLeader() ? Optional.empty() : Optional.of(Code.NO_LEADER.with());
    }
    var table = members.get();
    var self = returning.self();
    if (table.isRemoved(self.id())) {
      return Optional.of(Code.REMOVED.with());
    }
    if (returning.lost().isEmpty()) {
      // The previous release asks to be moved like this.
      return table
          .find(self.id())
          .filter(known -> !known.peerUrls().equals(self.peerUrls()))
          .map(known -> needsUpdate(known, self));
    }
    var lost = table.members().stream().filter(returning::wasFormerly).toList();
    if (lost.isEmpty()) {
      return table.find(self.id()).isPresent()
          ? Optional.empty()
          : Optional.of(
              Code.CANNOT_REJOIN.with("the member that it was is not in the cluster any more"));
    }
    return conflict(table, returning, lost).or(() -> Optional.of(replace(table, returning, lost)));
  }

  /** What a process waits for that is not at the address on record. */
  static NotReadyReason needsUpdate(Member recorded, Member process) {
    return Code.MOVED.with(
        recorded.nameOrId(),
        String.join(",", recorded.peerUrls()),
        recorded.id(),
        String.join(",", process.peerUrls()));
  }

  private static Optional<NotReadyReason> conflict(
      MemberTable table, Returning returning, List<Member> lost) {
    var self = returning.self();
    var urls = Set.copyOf(lost.getFirst().peerUrls());
    var others =
        table.members().stream()
            .filter(member -> member.id() != self.id() && !lost.contains(member))
            .toList();
    if (lost.stream().anyMatch(one -> one.isStarted() && !one.name().equals(self.name()))
        || lost.stream().anyMatch(one -> !urls.equals(Set.copyOf(one.peerUrls())))
        || others.stream().anyMatch(one -> one.name().equals(self.name()))) {
      return Optional.of(Code.CANNOT_REJOIN.with("another member has its name"));
    }
    return others.stream().anyMatch(one -> !Collections.disjoint(one.peerUrls(), self.peerUrls()))
        ? Optional.of(Code.CANNOT_REJOIN.with("another member has its address"))
        : Optional.empty();
  }

  /** Makes the next change once nothing has stood against it for a while. */
  private NotReadyReason replace(MemberTable table, Returning returning, List<Member> lost) {
    var self = returning.self();
    var former = lost.getFirst();
    boolean claimsOtherUrls = Collections.disjoint(former.peerUrls(), self.peerUrls());
    if (lost.stream().anyMatch(member -> isHere(member.id()))) {
      claims.remove(self.name());
      return claimsOtherUrls ? refuse(former, self) : Code.NAME_IN_USE.with();
    }
    if (!rules.hasMajority(table)) {
      claims.remove(self.name());
      return Code.NO_QUORUM.with();
    }
    // Before the claim: a process that has proved nothing must not hold up the real member.
    var result = proof.check(returning, former, table.clusterId());
    if (result == AddressProof.Result.NOT_THERE) {
      return claimsOtherUrls
          ? refuse(former, self)
          : Code.UNREACHABLE.with(String.join(",", former.peerUrls()));
    }
    if (result == AddressProof.Result.NOT_CHECKED_YET) {
      return Code.REJOINING.with();
    }
    long settled = claim(self);
    if (settled < 0) {
      return Code.NAME_CONTESTED.with();
    }
    if (settled >= (mustTakeTurns(table, returning) ? TURN_NANOS : SETTLED_NANOS) && !underWay) {
      change(table, returning, former);
    }
    return Code.REJOINING.with();
  }

  /** Whether the replacement has not begun, while that of another voter is in progress. */
  private boolean mustTakeTurns(MemberTable table, Returning returning) {
    return table.find(returning.self().id()).isEmpty()
        && table.learners().stream()
            .filter(one -> !returning.wasFormerly(one))
            .anyMatch(
                one ->
                    !Lineage.relatives(table, one.id()).isEmpty()
                        || (Lineage.replacedVoter(table, one.id()) && isHere(one.id())));
  }

  private NotReadyReason refuse(Member recorded, Member process) {
    limiter
        .admit(recorded.name())
        .ifPresent(
            unused ->
                log.warn(
                    "refused a process that claims a member's name at another address name={}"
                        + " recorded={} claimed={}",
                    recorded.name(),
                    recorded.peerUrls(),
                    process.peerUrls()));
    return needsUpdate(recorded, process);
  }

  private boolean isHere(long member) {
    return member == rules.self() || rules.activity().isConnected(member, Duration.ZERO);
  }

  /** For how long no other process has wanted the name; -1 if another one does. */
  private long claim(Member self) {
    long now = clock.nanoTime();
    claims.values().removeIf(claim -> now - claim.heard > GONE_NANOS);
    var before = Optional.ofNullable(claims.get(self.name()));
    boolean isNew = before.isEmpty() || before.get().id != self.id();
    long since = isNew ? now : before.get().since;
    claims.put(self.name(), new Claim(self.id(), since, now));
    return isNew && before.isPresent() ? -1 : now - since;
  }

  /** The leader refuses it if the members have changed since. */
  private void change(MemberTable table, Returning returning, Member former) {
    var self = returning.self().withPeerUrls(former.peerUrls());
    var plan = MemberPlan.replace(table, new Returning(self, returning.lost()), former.id());
    if (plan.change().hasAdd()) {
      log.info(
          "adding the replacement for a member that lost its data name={} new={}",
          self.name(),
          Long.toHexString(self.id()));
    }
    underWay = true;
    changes.change(
        plan.change(),
        MemberRegister.configurationOf(plan.next().atVersion(plan.next().version() + 1)),
        outcome -> {
          underWay = false;
          if (!(outcome instanceof Outcome.Success<?>)) {
            return;
          }
          if (plan.change().hasAdd()) {
            var unused =
                heard(returning); // at once: if the old disk returned now, both ids would stay
          } else {
            replaced(former, self);
          }
        });
  }

  private void replaced(Member former, Member self) {
    replacements.incrementAndGet();
    log.warn(
        "replaced a member automatically name={} old={} new={} urls={}: it lost its data; check"
            + " its disk and its mounts",
        self.name(),
        Long.toHexString(former.id()),
        Long.toHexString(self.id()),
        self.peerUrls());
  }
}
