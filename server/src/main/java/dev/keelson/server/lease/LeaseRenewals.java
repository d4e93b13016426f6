package dev.keelson.server.lease;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.LeaseCheckpoints;
import dev.keelson.api.peer.LeaseAnswer;
import dev.keelson.api.peer.LeaseAnswers;
import dev.keelson.api.peer.LeaseQuestions;
import dev.keelson.api.status.EtcdError;
import dev.keelson.lease.Lessor;
import dev.keelson.lease.Remaining;
import dev.keelson.lease.Renewal;
import dev.keelson.raft.Entry;
import dev.keelson.server.lease.LeaseQuestion.Asker;
import dev.keelson.server.replication.replica.EarlyRead;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.AffectedLeases;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Renews leases and answers requests for their remaining time; on a follower, forwards both to the
 * leader. The leader confirms its leadership by one quorum round for all requests that have
 * gathered. A round answers only requests that came before it began (LE-renew). Every request may
 * be repeated, so that lost messages do no harm. Confined to the lease thread.
 */
final class LeaseRenewals {
  private static final long ASK_AGAIN_NANOS = 1_000_000_000;
  private static final int MAX_QUESTIONS_A_FRAME = 4_096;
  private static final int MAX_CLEARED_AT_ONCE = 1_000;

  private final Lessor lessor;
  private final LeasePrimary primary;
  private final LeaseContext context;

  private final ArrayDeque<LeaseQuestion> unsent = new ArrayDeque<>();
  private final Map<Long, Sent> sent = new LinkedHashMap<>();
  private final List<LeaseQuestion> refused = new ArrayList<>();
  private final Map<Long, List<LeaseQuestion>> ending = new TreeMap<>();
  private final Map<Long, LeaseAnswers.Builder> answers = new TreeMap<>();
  private boolean inRound;
  private long nextId;

  private record Sent(LeaseQuestion question, long leader, long atNanos) {}

  private record Cleared(LeaseQuestion question, LeaseTime time) {}

  /**
   * Starts without requests.
   *
   * @param firstId drawn at random: an answer from before a restart must match no present request
   */
  LeaseRenewals(Lessor lessor, LeasePrimary primary, LeaseContext context, long firstId) {
    this.lessor = lessor;
    this.primary = primary;
    this.context = context;
    this.nextId = firstId;
  }

  // ---- Incoming requests
  // -------------------------------------------------------------------------

  void ask(LeaseQuestion question) {
    unsent.add(question);
  }

  void askedByPeer(long peer, LeaseQuestions questions) {
    for (var question : questions.getQuestionsList()) {
      var asker = new Asker.Peer(peer, question.getId());
      unsent.add(
          new LeaseQuestion(
              question.getLeaseId(), question.getRenew(), context.deadlineNanos(), asker));
    }
  }

  void answeredByPeer(LeaseAnswers frame) {
    for (var answer : frame.getAnswersList()) {
      var asked = sent.remove(answer.getId());
      if (asked != null) {
        settle(asked.question, answer);
      }
    }
  }

  private void settle(LeaseQuestion question, LeaseAnswer answer) {
    switch (answer.getOutcome()) {
      case ALIVE ->
          answer(
              question, new LeaseTime.Living(answer.getTtlSeconds(), answer.getGrantedSeconds()));
      case NOT_FOUND -> answer(question, new LeaseTime.Gone());
      case NOT_LEADER, NOT_CONFIRMED, OUTCOME_UNSPECIFIED, UNRECOGNIZED -> refused.add(question);
    }
  }

  // ---- Forwarding to the leader
  // ------------------------------------------------------------------

  /**
   * Begins a quorum round for the gathered requests, or forwards them, and sends the answers to
   * peers.
   */
  void dispatch() {
    if (!unsent.isEmpty()) {
      var status = context.replica().status();
      if (status.isLeader()) {
        beginRound(status.term());
      } else {
        refusePeers();
        if (status.hasLeader()) {
          forward(status.leaderId());
        }
      }
    }
    answers.forEach((peer, gathered) -> context.leaseMessages().send(peer, gathered.build()));
    answers.clear();
  }

  /** Whether no request needs a {@link #tick}. */
  boolean isIdle() {
    return unsent.isEmpty() && sent.isEmpty() && refused.isEmpty() && ending.isEmpty();
  }

  /** Fails requests that have waited too long, and repeats those whose message may be lost. */
  void tick() {
    long now = context.now();
    var status = context.replica().status();
    unsent.addAll(refused);
    refused.clear();
    if (status.isLeader()) {
      sent.values().forEach(asked -> unsent.add(asked.question));
      sent.clear();
    } else if (status.hasLeader()) {
      askAgain(status.leaderId(), now);
    }
    if (!primary.isPrimary()) {
      releaseEnding();
    }
    // L8: the error says whether a leader is known.
    var late = status.hasLeader() ? EtcdError.TIMEOUT : EtcdError.NO_LEADER;
    unsent.removeIf(question -> failIfLate(question, now, late));
    sent.values().removeIf(asked -> failIfLate(asked.question, now, late));
    ending.values().forEach(waiting -> waiting.removeIf(one -> failIfLate(one, now, late)));
    ending.values().removeIf(List::isEmpty);
  }

  private boolean failIfLate(LeaseQuestion question, long nowNanos, EtcdError error) {
    boolean late = question.deadlineNanos() <= nowNanos;
    if (late) {
      fail(question, error);
    }
    return late;
  }

  private void refusePeers() {
    unsent.removeIf(
        question -> {
          boolean foreign = question.asker() instanceof Asker.Peer;
          if (foreign) {
            refuse(question, LeaseAnswer.Outcome.NOT_LEADER);
          }
          return foreign;
        });
  }

  private void forward(long leader) {
    long now = context.now();
    var frame = LeaseQuestions.newBuilder();
    for (var question = unsent.poll(); question != null; question = unsent.poll()) {
      long id = nextId++;
      sent.put(id, new Sent(question, leader, now));
      add(id, question, leader, frame);
    }
    send(leader, frame);
  }

  /** Forwards requests again under the same ids, so that a late answer still counts. */
  private void askAgain(long leader, long nowNanos) {
    var frame = LeaseQuestions.newBuilder();
    for (var entry : sent.entrySet()) {
      var asked = entry.getValue();
      if (asked.leader != leader || nowNanos - asked.atNanos >= ASK_AGAIN_NANOS) {
        entry.setValue(new Sent(asked.question, leader, nowNanos));
        add(entry.getKey(), asked.question, leader, frame);
      }
    }
    send(leader, frame);
  }

  private void add(long id, LeaseQuestion question, long leader, LeaseQuestions.Builder frame) {
    if (frame.getQuestionsCount() == MAX_QUESTIONS_A_FRAME) {
      send(leader, frame);
    }
    frame.addQuestionsBuilder().setId(id).setLeaseId(question.leaseId()).setRenew(question.renew());
  }

  private void send(long leader, LeaseQuestions.Builder frame) {
    if (frame.getQuestionsCount() > 0) {
      context.leaseMessages().send(leader, frame.build());
      frame.clear();
    }
  }

  // ---- On the leader
  // -----------------------------------------------------------------------------

  private void beginRound(long term) {
    if (inRound) {
      return;
    }
    inRound = true;
    var asked = List.copyOf(unsent);
    unsent.clear();
    context
        .replica()
        .awaitReadIndex(
            new EarlyRead() {
              @Override
              public void complete(Outcome<Long> outcome) {
                context.owner().execute(() -> roundEnded(term, asked, outcome));
              }

              @Override
              public void completeEarly(List<Entry> unapplied) {
                context.owner().execute(() -> roundEndedEarly(term, asked, unapplied));
              }
            });
  }

  /**
   * Handles the read index while a long command delays apply. The lessor already knows the state at
   * that index of every lease that no unapplied entry names. The other requests are repeated.
   */
  private void roundEndedEarly(long term, List<LeaseQuestion> asked, List<Entry> unapplied) {
    inRound = false;
    var affected = AffectedLeases.of(unapplied);
    var known = new ArrayList<LeaseQuestion>();
    for (var question : asked) {
      (affected.contains(question.leaseId()) ? refused : known).add(question);
    }
    confirmed(term, known);
  }

  private void confirmed(long term, List<LeaseQuestion> asked) {
    // A follower gets its read index from the leader. Only a member that led throughout the round
    // has confirmed its own leadership.
    if (primary.isPrimary() && primary.term() == term) {
      answerAll(term, asked);
    } else {
      unsent.addAll(asked);
    }
  }

  /**
   * Handles the read index. This member has applied all writes acknowledged before the round, and
   * the lessor knows their leases.
   */
  private void roundEnded(long term, List<LeaseQuestion> asked, Outcome<Long> outcome) {
    inRound = false;
    switch (outcome) {
      case Outcome.Success<Long> unused -> confirmed(term, asked);
      case Outcome.Failure<Long>(var error) -> {
        if (error == EtcdError.LEADER_CHANGED
            || error == EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST) {
          unsent.addAll(asked);
        } else {
          asked.forEach(question -> fail(question, error));
        }
      }
    }
  }

  private void answerAll(long term, List<LeaseQuestion> asked) {
    long now = context.now();
    var toClear = new ArrayList<Cleared>();
    for (var question : asked) {
      if (question.renew()) {
        renew(question, now, toClear);
      } else {
        timeToLive(question, now);
      }
    }
    for (int from = 0; from < toClear.size(); from += MAX_CLEARED_AT_ONCE) {
      int to = Math.min(toClear.size(), from + MAX_CLEARED_AT_ONCE);
      clear(term, List.copyOf(toClear.subList(from, to)));
    }
  }

  private void renew(LeaseQuestion question, long nowNanos, List<Cleared> toClear) {
    switch (lessor.renew(question.leaseId(), nowNanos)) {
      case Renewal.Renewed(var ttl, var clearFirst) -> {
        var time = new LeaseTime.Living(ttl, ttl);
        context.counters().renewed().increment();
        if (clearFirst) {
          toClear.add(new Cleared(question, time));
        } else {
          answer(question, time);
        }
      }
      case Renewal.Ending() ->
          // L7: an expired lease is not renewed; the client gets its answer once it is removed.
          ending.computeIfAbsent(question.leaseId(), unused -> new ArrayList<>()).add(question);
      case Renewal.NotFound() -> answer(question, new LeaseTime.Gone());
      case Renewal.NotPrimary() -> unsent.add(question);
    }
  }

  private void timeToLive(LeaseQuestion question, long nowNanos) {
    switch (lessor.timeToLive(question.leaseId(), nowNanos)) {
      case Remaining.Living(var seconds, var granted) ->
          answer(question, new LeaseTime.Living(seconds, granted));
      case Remaining.NotFound() -> answer(question, new LeaseTime.Gone());
      case Remaining.NotPrimary() -> unsent.add(question);
    }
  }

  /**
   * Clears the checkpoints of renewed leases through the log before their clients are answered: a
   * new leader would otherwise end these leases early (L14).
   */
  private void clear(long term, List<Cleared> renewals) {
    var command = LeaseCheckpoints.newBuilder().setTerm(term);
    for (var renewal : renewals) {
      command.addCheckpointsBuilder().setLeaseId(renewal.question.leaseId());
    }
    context
        .replica()
        .proposeAsLeader(
            Command.newBuilder().setLeaseCheckpoints(command).build(),
            outcome ->
                context
                    .owner()
                    .execute(() -> cleared(term, renewals, outcome instanceof Outcome.Success)));
  }

  private void cleared(long term, List<Cleared> renewals, boolean applied) {
    // If this member still leads the term, the entry was applied in it and had its effect.
    boolean done = applied && primary.isPrimary() && primary.term() == term;
    for (var renewal : renewals) {
      if (done) {
        answer(renewal.question, renewal.time);
      } else {
        refused.add(renewal.question);
      }
    }
  }

  /** Answers the requests that waited for the removal of this lease (L7). */
  void removed(long leaseId) {
    var waiting = ending.remove(leaseId);
    if (waiting != null) {
      waiting.forEach(question -> answer(question, new LeaseTime.Gone()));
    }
  }

  /**
   * Leadership is lost: the next leader may extend these leases, so their requests start again
   * (L7).
   */
  private void releaseEnding() {
    ending.values().forEach(unsent::addAll);
    ending.clear();
  }

  // ---- Answers
  // -----------------------------------------------------------------------------------

  private void answer(LeaseQuestion question, LeaseTime time) {
    switch (question.asker()) {
      case Asker.Client(var completion) -> {
        context.counters().questions().decrement();
        completion.complete(new Outcome.Success<>(time));
      }
      case Asker.Peer(var peer, var id) -> {
        var answer = answersTo(peer).addAnswersBuilder().setId(id);
        switch (time) {
          case LeaseTime.Living(var ttl, var granted) ->
              answer
                  .setOutcome(LeaseAnswer.Outcome.ALIVE)
                  .setTtlSeconds(ttl)
                  .setGrantedSeconds(granted);
          case LeaseTime.Gone() -> answer.setOutcome(LeaseAnswer.Outcome.NOT_FOUND);
        }
      }
    }
  }

  private void fail(LeaseQuestion question, EtcdError error) {
    if (question.asker() instanceof Asker.Client(var completion)) {
      context.counters().questions().decrement();
      completion.complete(new Outcome.Failure<>(error));
    } else {
      refuse(question, LeaseAnswer.Outcome.NOT_CONFIRMED);
    }
  }

  private void refuse(LeaseQuestion question, LeaseAnswer.Outcome outcome) {
    if (question.asker() instanceof Asker.Peer(var peer, var id)) {
      answersTo(peer).addAnswersBuilder().setId(id).setOutcome(outcome);
    }
  }

  private LeaseAnswers.Builder answersTo(long peer) {
    var gathered = answers.computeIfAbsent(peer, unused -> LeaseAnswers.newBuilder());
    if (gathered.getAnswersCount() == MAX_QUESTIONS_A_FRAME) {
      context.leaseMessages().send(peer, gathered.build());
      gathered.clear();
    }
    return gathered;
  }

  /** Fails all requests that are left. */
  void failAll(EtcdError error) {
    releaseEnding();
    sent.values().forEach(asked -> unsent.add(asked.question));
    sent.clear();
    unsent.addAll(refused);
    refused.clear();
    unsent.forEach(question -> fail(question, error));
    unsent.clear();
  }
}
