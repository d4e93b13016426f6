package dev.keelson.server.bootstrap.rejoin;

import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.cluster.MemberPlan;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.NotReadyReason.Code;
import dev.keelson.server.cluster.ReconfigurationRules;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.datadir.RejoinMarker;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.MembershipLog;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.server.state.apply.MemberRegister;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings this member back into its cluster ("keelson-rejoin"). Without the data that it had, it
 * asks the others until they have its new id in place of the lost one, and votes again once it has
 * caught up. With its data at another address, it reports that an operator must update it. A
 * learner that shall vote only waits until it has caught up.
 */
public final class Rejoin implements Round, AutoCloseable {
  public static final String WORKER = "keelson-rejoin";

  private static final Logger log = LoggerFactory.getLogger(Rejoin.class);
  private static final long PAUSE_NANOS = 1_000_000_000;

  /** A leader that knows the right address has used it by then. */
  private static final int ROUNDS_TO_BE_REACHED = 3;

  /** A member that lags by more than this has not caught up. */
  private static final long LAG_NANOS = 1_000_000_000;

  private final Returning self;
  private final boolean shallVote;
  private final List<String> peerUrls;
  private final Parts parts;
  private final Worker worker;

  private int rounds;

  /** Rounds in a row in which a majority answered, and none had anything to report. */
  private int roundsIgnored;

  /** Of the members as the others last listed them: the flags may not name the leader. */
  private List<String> learnedUrls = List.of();

  private volatile boolean promoting;
  private volatile Optional<NotReadyReason> waitsFor = Optional.empty();

  /**
   * What it works with.
   *
   * @param ask asks the member at a URL to take this one back; empty if none answers. May block for
   *     a second
   */
  public record Parts(
      RejoinMarker marker,
      Function<String, Optional<MemberQuery.Answer>> ask,
      Supplier<MemberTable> members,
      Replica replica,
      MembershipLog changes,
      ReconfigurationRules rules,
      Clock clock,
      MemberFailure failure) {}

  /**
   * Of a member that is not running yet.
   *
   * @param shallVote whether it becomes a voter; else it stays what it was
   * @param peerUrls of all others
   */
  public Rejoin(
      Returning self, boolean shallVote, List<String> peerUrls, Parts parts, Worker worker) {
    this.self = self;
    this.shallVote = shallVote;
    this.peerUrls = List.copyOf(peerUrls);
    this.parts = parts;
    this.worker = worker;
  }

  public void start() {
    worker.start(this);
  }

  /** What keeps this member from serving; empty if nothing does. Thread-safe. */
  public Optional<NotReadyReason> waitsFor() {
    return waitsFor;
  }

  @Override
  public long run() {
    try {
      boolean isHome = self.lost().isEmpty() ? isReached() : isReplaced();
      if (!isHome || !hasItsRole()) {
        return PAUSE_NANOS;
      }
      waitsFor = Optional.empty();
      return WHEN_WOKEN;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Goes by what is applied here: nobody else asks on until the lost ids are removed. */
  private boolean isReplaced() {
    var table = parts.members.get();
    boolean isDone =
        table.find(self.self().id()).isPresent()
            && table.members().stream().noneMatch(self::wasFormerly);
    if (!isDone) {
      ask();
    }
    return isDone;
  }

  private boolean hasItsRole() throws IOException {
    boolean isReturned = !self.lost().isEmpty();
    if (!isReturned && !shallVote) {
      return true;
    }
    // One that was added, and has no data yet, does not even know itself.
    var known = parts.members.get().find(self.self().id());
    if (known.isEmpty() || (known.get().learner() && shallVote)) {
      report(Code.CATCHING_UP.with());
      if (known.isPresent()) {
        voteOnceCaughtUp();
      }
      return false;
    }
    parts.marker.clear();
    log.info(
        "this member {} a {} member={} name={}",
        isReturned ? "has rejoined as" : "is now",
        known.get().learner() ? "learner" : "voter",
        Long.toHexString(self.self().id()),
        self.self().name());
    return true;
  }

  /** A leader that reaches this member needs no other address. */
  private boolean isReached() {
    var known = parts.members.get().find(self.self().id());
    if (parts.replica.status().hasLeader()
        || peerUrls.isEmpty()
        || known.isEmpty()
        || known.get().peerUrls().equals(self.self().peerUrls())) {
      return true;
    }
    if (++rounds <= ROUNDS_TO_BE_REACHED) {
      return false;
    }
    // The flags may name this address in another way, or one that the member had before.
    if (known.get().peerUrls().stream().anyMatch(this::leadsHere)) {
      return true;
    }
    report(ReturningMembers.needsUpdate(known.get(), self.self()));
    return false;
  }

  private boolean leadsHere(String url) {
    return parts.ask.apply(url).filter(answer -> answer.by() == self.self().id()).isPresent();
  }

  private void ask() {
    long clusterId = parts.members.get().clusterId();
    var answers =
        Stream.concat(peerUrls.stream(), learnedUrls.stream())
            .distinct()
            .filter(url -> !self.self().peerUrls().contains(url))
            .map(parts.ask)
            .flatMap(Optional::stream)
            .filter(answer -> answer.by() != self.self().id())
            .filter(answer -> answer.members().clusterId() == clusterId)
            .toList();
    if (answers.isEmpty()) {
      report(Code.NO_PEER.with());
      return;
    }
    var latest =
        answers.stream()
            .map(MemberQuery.Answer::members)
            .max(Comparator.comparingLong(MemberTable::version))
            .orElseThrow();
    learnedUrls = latest.peerUrls();
    report(reasonIn(answers, latest));
  }

  private NotReadyReason reasonIn(List<MemberQuery.Answer> answers, MemberTable latest) {

    long silentVoters =
        latest.voters().stream()
            .filter(
                voter ->
                    answers.stream()
                        .anyMatch(one -> one.by() == voter.id() && one.waitsFor().isEmpty()))
            .count();
    var reason =
        answers.stream()
            .flatMap(one -> one.waitsFor().stream())
            .filter(one -> one.code() != Code.NO_LEADER)
            .findFirst();
    boolean isIgnored = reason.isEmpty() && silentVoters > latest.voters().size() / 2;
    roundsIgnored = isIgnored ? roundsIgnored + 1 : 0;
    if (reason.isPresent()) {
      return reason.get();
    }
    if (latest.find(self.self().id()).isPresent()) {
      return Code.CATCHING_UP.with();
    }
    // The first release answers the query, but does not know the request in it.
    return roundsIgnored > ROUNDS_TO_BE_REACHED
        ? Code.LEADER_IGNORES_REJOIN.with()
        : Code.NO_LEADER.with();
  }

  /**
   * The leader lets a learner vote that holds nine tenths of the log (MB10). That may be long
   * before it holds the last hour's writes, and each of these could then depend on it.
   */
  private void voteOnceCaughtUp() {
    if (promoting) {
      return;
    }
    promoting = true;
    long asked = parts.clock.nanoTime();
    parts.replica.awaitReadIndex(
        outcome -> {
          boolean hasAll = outcome instanceof Outcome.Success<Long>;
          if (hasAll && parts.clock.nanoTime() - asked <= LAG_NANOS) {
            vote();
          } else {
            promoting = false;
          }
        });
  }

  private void vote() {
    var plan = new MemberPlan.Promote(self.self().id()).on(parts.members.get(), parts.rules, true);
    if (plan instanceof MemberPlan.Propose(var change, var next)) {
      parts.changes.change(
          change,
          MemberRegister.configurationOf(next.atVersion(next.version() + 1)),
          new TimedChange(parts.clock, unused -> promoting = false));
    } else {
      promoting = false;
    }
  }

  private void report(NotReadyReason reason) {
    if (!waitsFor.equals(Optional.of(reason))) {
      waitsFor = Optional.of(reason);
      log.warn("this member is not ready to serve: waiting for {}", reason.text());
    }
  }

  @Override
  public void failed(Throwable cause) {
    parts.failure.memberFailed(WORKER, cause);
  }

  @Override
  public void close() {
    worker.close();
  }
}
