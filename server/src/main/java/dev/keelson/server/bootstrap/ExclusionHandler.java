package dev.keelson.server.bootstrap;

import dev.keelson.raft.LostEntries;
import dev.keelson.server.MemberStop;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.Exclusion;
import dev.keelson.server.datadir.Exclusion.State;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.ReplicaInbox;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out why a running member can no longer take part in its cluster, records that in its data
 * directory, and stops it. {@link ReadmissionPlanner} acts on the record at the next start. The
 * reasons name no revision, because the store may not have replayed the WAL yet. Thread-safe.
 */
public final class ExclusionHandler implements MemberFailure {
  private static final Logger log = LoggerFactory.getLogger(ExclusionHandler.class);
  private static final Duration ASK = Duration.ofSeconds(2);

  private final ServerConfig config;
  private final StartupContext context;
  private final MemberStorage storage;
  private final Executor errands;
  private final ReplicaInbox replica;
  private final RejectionCheck rejections;
  private final AtomicBoolean asking = new AtomicBoolean();
  private final AtomicBoolean decided = new AtomicBoolean();

  public ExclusionHandler(
      ServerConfig config,
      StartupContext context,
      MemberStorage storage,
      Executor errands,
      ReplicaInbox replica) {
    this.config = config;
    this.context = context;
    this.storage = storage;
    this.errands = errands;
    this.replica = replica;
    this.rejections = new RejectionCheck(context.lookup(), storage, replica);
  }

  /** This member has applied its own removal. */
  public void removed(MemberTable table) {
    var successor = Lineage.successor(table, self());
    if (successor.isPresent()) {
      errands.execute(() -> replacedBy(successor.get(), table));
    } else if (record(removal())) {
      context.events().memberRemoved();
    }
  }

  /**
   * A peer refuses this member permanently. Never blocks.
   *
   * @param replaced whether the peer knows this id with other data; otherwise the id was removed
   */
  public void refused(long peer, List<String> peerUrls, boolean replaced, String detail) {
    var urls =
        Stream.concat(
                peerUrls.stream(),
                table().find(peer).stream().flatMap(one -> one.peerUrls().stream()))
            .distinct()
            .toList();
    if (!decided.get() && asking.compareAndSet(false, true)) {
      errands.execute(
          () -> {
            boolean obeys = rejections.mustObey(peer, urls, replaced);
            if (obeys && replaced) {
              knownWithOtherData(detail, urls);
            } else if (obeys) {
              askWhyRemoved(urls);
            }
            asking.set(false);
          });
    }
  }

  private void knownWithOtherData(String detail, List<String> urls) {
    var identity = storage.identity();
    if (ServerIdentity.isRestored(identity.clusterId(), identity.incarnation())) {
      stop(State.CONFLICT, detail, urls);
    } else {
      startedWithoutItsData(urls);
    }
  }

  private void startedWithoutItsData(List<String> urls) {
    if (storage.store().current().revision() > 1) {
      stop(State.CONFLICT, ReadmissionPlanner.twoHistories(name()), urls);
    } else {
      stop(State.FALSE_START, "member " + name() + " started without the data that it had", urls);
    }
  }

  /** Without an answer nothing is decided: the peer refuses the next connection too. */
  private void askWhyRemoved(List<String> urls) {
    urls.stream()
        .flatMap(url -> context.lookup().ask(url, ASK).stream())
        .filter(table -> table.clusterId() == table().clusterId() && table.isRemoved(self()))
        .findFirst()
        .ifPresent(this::removedFrom);
  }

  private void removedFrom(MemberTable theirs) {
    var successor = Lineage.successor(theirs, self());
    boolean isNameInUse = theirs.members().stream().anyMatch(one -> one.name().equals(name()));
    boolean isEmpty = replica.status().lastIndex() == 0;
    if (table().hasOnlyFounder(self()) || (isEmpty && (isNameInUse || successor.isPresent()))) {
      startedWithoutItsData(theirs.peerUrls());
    } else if (successor.isPresent()) {
      replacedBy(successor.get(), theirs);
    } else if (RejectionCheck.isMajorityRemoved(table(), theirs)) {
      outlivedByRecovery(theirs);
    } else if (record(removal())) {
      context.events().memberExpelled(new MemberStop.Removed());
    }
  }

  private void outlivedByRecovery(MemberTable theirs) {
    String reason =
        ("member %s (%x) and a majority of its cluster were removed by %s, probably in a forced"
                + " recovery. Its data directory may hold acknowledged writes"
                + " that the cluster lacks: keep a copy, and compare it with keelson recover")
            .formatted(name(), self(), String.join(",", theirs.peerUrls()));
    if (record(new Exclusion(State.REMOVED, reason, theirs.peerUrls()))) {
      log.error("{}", reason);
      context.events().memberExpelled(new MemberStop.Removed());
    }
  }

  private void replacedBy(Member successor, MemberTable theirs) {
    String reason =
        ("member %s (%x) was replaced automatically by %x at %s, which started without this data"
                + " directory, for example because a volume was not mounted")
            .formatted(name(), self(), successor.id(), String.join(",", successor.peerUrls()));
    stop(isHere(successor) ? State.REPLACED : State.SUPERSEDED, reason, theirs.peerUrls());
  }

  private boolean isHere(Member member) {
    var advertised = new PeerUrlFlags(config).advertised();
    return !Collections.disjoint(member.peerUrls(), advertised)
        || new PeerAddresses(context.lookup()::addresses).compare(member.peerUrls(), advertised)
            instanceof PeerAddresses.Likeness.Same;
  }

  /** Entries that a disk has lost are no bug of this member. */
  @Override
  public void memberFailed(String worker, Throwable cause) {
    if (!(cause instanceof LostEntries lost)) {
      context.events().memberFailed(worker, cause);
      return;
    }
    var leader = table().find(lost.leader());
    String leaderName = leader.map(Member::nameOrId).orElse(Long.toHexString(lost.leader()));
    // A founder elects itself on a copy from before the cluster grew, and so commits entries too.
    if (table().hasOnlyFounder(self()) || lost.where() == LostEntries.Where.UNCLEAR) {
      stop(
          State.FORKED,
          ("member %s and the leader %s have committed different entries, probably because a member"
                  + " started from an old copy of its disk (%s)")
              .formatted(name(), leaderName, lost.getMessage()),
          List.of());
    } else if (lost.where() == LostEntries.Where.HERE) {
      stop(
          State.OLD_COPY,
          ("the data of member %s is older than what it has acknowledged to %s, so it is an old"
                  + " copy or its disk lost writes (%s)")
              .formatted(name(), leaderName, lost.getMessage()),
          List.of());
    } else {
      stop(
          State.ONLY_COPY,
          ("member %s has acknowledged writes that the leader %s and its"
                  + " majority have lost, probably to an old copy of a disk (%s)")
              .formatted(name(), leaderName, lost.getMessage()),
          List.of());
    }
  }

  private void stop(State state, String reason, List<String> urls) {
    var known = Stream.concat(urls.stream(), table().peerUrls().stream()).distinct().toList();
    var exclusion = new Exclusion(state, reason, known);
    if (record(exclusion)) {
      boolean heals = ReadmissionPlanner.heals(exclusion, config, storage.directory());
      String next =
          heals
              ? "the next start moves its data aside and rejoins with a new ID"
              : ReadmissionPlanner.advice(exclusion);
      context
          .events()
          .memberExpelled(new MemberStop.Replaced(exclusion.reason() + ": " + next, heals));
    }
  }

  /** Returns false if the member's end was already decided. */
  private boolean record(Exclusion exclusion) {
    if (!decided.compareAndSet(false, true)) {
      return false;
    }
    try {
      exclusion.write(context.disk(), storage.directory().home());
    } catch (IOException e) {
      log.warn("failed to record in the data directory why this member stops: {}", e.toString());
    }
    return true;
  }

  private Exclusion removal() {
    String reason = "member %s (%x) was removed from the cluster".formatted(name(), self());
    return new Exclusion(State.REMOVED, reason, List.of());
  }

  private MemberTable table() {
    return storage.store().members().table();
  }

  private long self() {
    return storage.identity().memberId();
  }

  private String name() {
    return config.identity().name();
  }
}
