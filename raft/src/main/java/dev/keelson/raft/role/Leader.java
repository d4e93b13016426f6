package dev.keelson.raft.role;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Effect;
import dev.keelson.raft.Effect.ProposalRejection;
import dev.keelson.raft.Effect.ReadFailure;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.Input;
import dev.keelson.raft.Message;
import dev.keelson.raft.PeerProgress;
import dev.keelson.raft.Proposal;
import dev.keelson.raft.Role;
import dev.keelson.raft.membership.MembershipChange;
import dev.keelson.raft.quorum.Vote;
import dev.keelson.raft.quorum.VoteResult;
import dev.keelson.raft.read.ReadBatch;
import dev.keelson.raft.read.ReadIndexRounds;
import dev.keelson.raft.replication.Progress;
import dev.keelson.raft.replication.ProgressState;
import dev.keelson.raft.replication.ProgressTable;
import dev.keelson.raft.replication.Replicator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Leads its term: appends, replicates, commits what a quorum holds, confirms reads, and steps down
 * when no quorum answers (Raft 5.3, 5.4.2; dissertation 6.2, 6.4).
 */
final class Leader implements RoleBehaviour {
  private final MemberState member;
  private final RoleTransitions transitions;
  private final ProgressTable table;
  private final Replicator replicator;
  private final ReadIndexRounds rounds;
  private final LeadershipTransfer transfer = new LeadershipTransfer();
  private final UncommittedBytes uncommitted;
  private final long term;
  private final RecentForwards recentForwards = new RecentForwards();
  private final ConfigurationChanges reconfiguration;
  private int ticksSinceHeartbeat;
  private int ticksSinceQuorumCheck;
  private boolean committedInTerm;
  private List<Long> preferred = List.of();

  Leader(MemberState member, RoleTransitions transitions) {
    this.member = member;
    this.transitions = transitions;
    this.term = member.term();
    this.table = new ProgressTable(member.config);
    this.replicator =
        new Replicator(member.config, member.term(), member.log, member.effects, table);
    this.rounds = new ReadIndexRounds(member.config.maxPendingReads());
    this.uncommitted = new UncommittedBytes(member.config.maxUncommittedBytes());
    this.reconfiguration = new ConfigurationChanges(member, this::durableAt);
    table.reconfigure(member.membership.current(), member.log.lastIndex() + 1);
  }

  @Override
  public Role role() {
    return Role.LEADER;
  }

  List<PeerProgress> progress() {
    return table.snapshot();
  }

  /**
   * Appends an empty entry of this term, with which entries of earlier terms are committed (Raft
   * 8).
   */
  void begin() {
    for (long readId : member.reads.takeAll()) {
      read(readId);
    }
    append(
        List.of(
            new Entry(member.term(), member.log.lastIndex() + 1, EntryType.NO_OP, Bytes.EMPTY)));
  }

  private void append(List<Entry> entries) {
    if (member.append(entries)) {
      transitions.configurationChanged();
    }
    replicator.sendEntries();
  }

  @Override
  public void tick() {
    transfer.tick();
    for (var peer : table.peers()) {
      replicator.tick(peer);
    }
    if (++ticksSinceQuorumCheck >= member.config.electionTicks()) {
      ticksSinceQuorumCheck = 0;
      if (!heardFromQuorum()) {
        transitions.follow(member.term());
        return;
      }
    }
    if (++ticksSinceHeartbeat >= member.config.heartbeatTicks()) {
      sendHeartbeats();
    }
  }

  /** Check-quorum: a leader that is cut off from the majority must step down (dissertation 6.2). */
  private boolean heardFromQuorum() {
    var result = member.membership.quorum().result(this::activity);
    for (var peer : table.peers()) {
      peer.forgetActivity();
    }
    return result == VoteResult.WON;
  }

  private Vote activity(long id) {
    boolean active =
        id == member.id() || table.find(id).map(Progress::isRecentlyActive).orElse(false);
    return active ? Vote.YES : Vote.NO;
  }

  private void sendHeartbeats() {
    ticksSinceHeartbeat = 0;
    for (var peer : table.peers()) {
      sendHeartbeat(peer);
    }
  }

  private void sendHeartbeat(Progress peer) {
    // Never above its match index: entries after that may differ from the leader's.
    long commit = Math.min(peer.matchIndex(), member.log.commit());
    member.effects.send(
        new Message.Heartbeat(member.id(), peer.id(), member.term(), commit, rounds.latest()));
  }

  @Override
  public void propose(List<Proposal> proposals) {
    if (transfer.isRunning()) {
      reject(proposals, ProposalRejection.TRANSFERRING);
      return;
    }
    int accepted = appendProposals(proposals);
    if (accepted < proposals.size()) {
      reject(proposals.subList(accepted, proposals.size()), ProposalRejection.OVERLOADED);
    }
  }

  private void reject(List<Proposal> proposals, ProposalRejection reason) {
    member.effects.add(new Effect.RejectProposals(RequestForwarding.idsOf(proposals), reason));
  }

  /** Appends forwarded proposals; ignores a message that the network duplicated. */
  @Override
  public void forwardProposals(Message.ForwardProposals forwarded) {
    var proposals = forwarded.proposals();
    if (proposals.isEmpty()
        || !member.membership.current().contains(forwarded.from())
        || !recentForwards.add(forwarded.from(), proposals.getFirst().id())) {
      return;
    }
    if (transfer.isRunning()) {
      rejectForwarded(forwarded, 0, ProposalRejection.TRANSFERRING);
      return;
    }
    int accepted = appendProposals(proposals);
    if (accepted < proposals.size()) {
      rejectForwarded(forwarded, accepted, ProposalRejection.OVERLOADED);
    }
  }

  private void rejectForwarded(
      Message.ForwardProposals forwarded, int from, ProposalRejection reason) {
    var refused = forwarded.proposals().subList(from, forwarded.proposals().size());
    member.effects.send(
        new Message.ForwardRejected(
            member.id(),
            forwarded.from(),
            member.term(),
            RequestForwarding.idsOf(refused),
            reason));
  }

  @Override
  public void change(MembershipChange change) {
    begin(change)
        .ifPresent(
            reason -> member.effects.add(new Effect.RejectProposals(List.of(change.id()), reason)));
  }

  @Override
  public void forwardChange(Message.ForwardChange forwarded) {
    var change = forwarded.change();
    if (!member.membership.current().contains(forwarded.from())
        || !recentForwards.add(forwarded.from(), change.id())) {
      return;
    }
    begin(change)
        .ifPresent(
            reason ->
                member.effects.send(
                    new Message.ForwardRejected(
                        member.id(),
                        forwarded.from(),
                        member.term(),
                        List.of(change.id()),
                        reason)));
  }

  /** Begins the change; returns the reason if it is refused. */
  private Optional<ProposalRejection> begin(MembershipChange change) {
    if (transfer.isRunning()) {
      return Optional.of(ProposalRejection.TRANSFERRING);
    }
    var refusal = reconfiguration.judge(change, committedInTerm);
    if (refusal.isEmpty()) {
      append(List.of(reconfiguration.begin(change)));
    }
    return refusal;
  }

  /** Appends proposals in order while the bound of uncommitted bytes allows; returns how many. */
  private int appendProposals(List<Proposal> proposals) {
    var entries = new ArrayList<Entry>(proposals.size());
    long next = member.log.lastIndex() + 1;
    long bytes = 0;
    for (var proposal : proposals) {
      long size = proposal.payload().length();
      if (!uncommitted.hasRoomFor(bytes, size)) {
        break;
      }
      bytes += size;
      entries.add(new Entry(member.term(), next++, EntryType.COMMAND, proposal.payload()));
    }
    if (!entries.isEmpty()) {
      uncommitted.appended(next - 1, bytes);
      append(entries);
    }
    return entries.size();
  }

  /** The leader counts its own log like any other member's: once it is durable (DU-ack). */
  @Override
  public void persisted() {
    commitWhatQuorumHolds();
  }

  @Override
  public void appendAccepted(Message.AppendAccepted answer) {
    table
        .find(answer.from())
        .ifPresent(
            peer -> {
              boolean moved = replicator.accepted(peer, answer.matchIndex());
              if (!moved || !commitWhatQuorumHolds()) {
                replicator.replicateTo(peer);
              }
              finishTransfer(peer);
            });
  }

  /** Counts matches only for entries of the leader's own term (Raft 5.4.2). */
  private boolean commitWhatQuorumHolds() {
    long reached = member.membership.quorum().reachedIndex(this::durableAt);
    if (reached <= member.log.commit() || member.log.termAt(reached) != member.term()) {
      return false;
    }
    member.commitTo(reached);
    uncommitted.committed(reached);
    committedInTerm = true;
    replicator.sendCommit();
    if (isRemoved()) {
      stepDown();
    } else {
      reconfiguration.nextStep().ifPresent(entry -> append(List.of(entry)));
      beginRound();
    }
    return true;
  }

  private long durableAt(long id) {
    return id == member.id() ? member.log.durableIndex() : table.matchIndexOf(id);
  }

  /**
   * Steps down and lets the best successor start an election at once, without an election timeout.
   */
  @Override
  public void stepDown() {
    successor(Comparator.comparingLong(Progress::matchIndex))
        .ifPresent(
            successor ->
                member.effects.send(
                    new Message.TimeoutNow(member.id(), successor.id(), member.term())));
    transitions.follow(member.term());
  }

  @Override
  public void preferSuccessors(List<Long> voters) {
    preferred = voters;
  }

  /**
   * The best voter that is not stopping. Preferred members come first, then those that respond,
   * then those that accept appends without probing.
   */
  private Optional<Progress> successor(Comparator<Progress> best) {
    var configuration = member.membership.current();
    return table.peers().stream()
        .filter(peer -> configuration.isVoter(peer.id()) && !peer.isStopping())
        .max(
            Comparator.comparing((Progress peer) -> preferred.contains(peer.id()))
                .thenComparing(Progress::isRecentlyActive)
                .thenComparing(peer -> peer.state() == ProgressState.REPLICATE)
                .thenComparing(best));
  }

  /** A leader that is removed leads until its removal is committed (dissertation 4.2.2). */
  private boolean isRemoved() {
    return !member.isVoter() && member.membership.currentIndex() <= member.log.commit();
  }

  @Override
  public void appendRejected(Message.AppendRejected answer) {
    table
        .find(answer.from())
        .ifPresent(peer -> replicator.rejected(peer, answer.rejectedIndex(), answer.hint()));
  }

  @Override
  public void heartbeatResponse(Message.HeartbeatResponse answer) {
    table
        .find(answer.from())
        .ifPresent(
            peer -> {
              replicator.heartbeatAnswered(peer);
              peer.stops(answer.stopping());
              if (peer.isStopping() && transfer.isTo(peer.id())) {
                chooseAnother();
              }
            });
    rounds.confirm(answer.from(), answer.readRound());
    finishRound();
  }

  @Override
  public void read(long readId) {
    if (rounds.addLocal(readId)) {
      beginRound();
    } else {
      member.effects.add(new Effect.FailRead(readId, ReadFailure.OVERLOADED));
    }
  }

  @Override
  public void readIndexRequest(Message.ReadIndexRequest request) {
    if (member.membership.current().contains(request.from())) {
      rounds.addRemote(request.from(), request.readId());
      beginRound();
    }
  }

  /**
   * Begins a read round. None before an entry of this term is committed: until then the leader does
   * not know the commit index.
   */
  private void beginRound() {
    if (!committedInTerm || !rounds.canBegin()) {
      return;
    }
    long round = rounds.begin(member.log.commit());
    rounds.confirm(member.id(), round);
    if (!finishRound()) {
      sendHeartbeats();
    }
  }

  private boolean finishRound() {
    if (!rounds.isConfirmed(member.membership.quorum())) {
      return false;
    }
    answer(rounds.finish());
    beginRound();
    return true;
  }

  private void answer(ReadBatch batch) {
    for (long readId : batch.localReads()) {
      member.effects.add(new Effect.ServeRead(readId, batch.index()));
    }
    batch
        .remoteRequests()
        .forEach(
            (peer, requestId) ->
                member.effects.send(
                    new Message.ReadIndexResponse(
                        member.id(), peer, member.term(), requestId, batch.index())));
  }

  /**
   * Refuses new proposals, brings the target's log up to date, then sends it TimeoutNow
   * (dissertation 3.10).
   */
  @Override
  public void transferLeadership(long asked) {
    boolean anyVoter = asked == Input.TransferLeadership.ANY_VOTER;
    long target = anyVoter ? successorOrSelf() : asked;
    if (target == member.id()
        || transfer.isTo(target)
        || !member.membership.current().voters().contains(target)) {
      return;
    }
    transfer.begin(target, anyVoter, member.config.electionTicks());
    table.find(target).ifPresent(this::finishTransfer);
  }

  @Override
  public boolean isTransferring() {
    return transfer.isRunning();
  }

  /**
   * The target cannot take over. Another voter is chosen if the request allowed any; otherwise the
   * transfer ends.
   */
  private void chooseAnother() {
    boolean anyVoter = transfer.isToAnyVoter();
    transfer.abort();
    if (anyVoter) {
      transferLeadership(Input.TransferLeadership.ANY_VOTER);
    }
  }

  /**
   * The successor, or this member itself if there is no other voter to transfer to. One that has
   * just started is the last choice: in a rolling restart, clients would wait for it.
   */
  private long successorOrSelf() {
    return successor(
            Comparator.comparingInt(Progress::periodsConnected)
                .thenComparingLong(Progress::matchIndex))
        .map(Progress::id)
        .orElse(member.id());
  }

  /** Asks the target to start an election once it has the whole log. */
  private void finishTransfer(Progress peer) {
    if (transfer.isTo(peer.id()) && peer.matchIndex() == member.log.lastIndex()) {
      member.effects.send(new Message.TimeoutNow(member.id(), peer.id(), member.term()));
    }
  }

  /** The response to the heartbeat resumes replication. */
  @Override
  public void peerConnected(long peer) {
    table.find(peer).ifPresent(this::sendHeartbeat);
  }

  @Override
  public void peerUnreachable(long peer) {
    table.find(peer).ifPresent(replicator::connectionLost);
    preferred = preferred.stream().filter(voter -> voter != peer).toList();
    if (transfer.isTo(peer) && transfer.isToAnyVoter()) {
      chooseAnother();
    }
  }

  @Override
  public void snapshotShipped(long peer, long snapshotIndex, boolean delivered) {
    table
        .find(peer)
        .ifPresent(progress -> replicator.snapshotShipped(progress, snapshotIndex, delivered));
  }

  @Override
  public void configurationChanged() {
    table.reconfigure(member.membership.current(), member.log.lastIndex() + 1);
    // The members that confirmed the round under way may be a quorum of the new configuration.
    finishRound();
  }

  @Override
  public void leave() {
    transitions.forwarding().steppedDown(term, recentForwards);
    for (long readId : rounds.abandon().localReads()) {
      member.effects.add(new Effect.FailRead(readId, ReadFailure.LEADER_CHANGED));
    }
  }
}
