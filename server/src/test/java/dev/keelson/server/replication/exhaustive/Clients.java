package dev.keelson.server.replication.exhaustive;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.MemberChange;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.raft.search.Broken;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.List;

/** The calls of a member's clients, and the checks of their responses. */
final class Clients {
  private static final ApplyResult DONE = new ApplyResult.PutDone(0, List.of());

  private final Member member;

  Clients(Member member) {
    this.member = member;
  }

  void put() {
    member
        .node()
        .inbox
        .propose(Command.getDefaultInstance(), new Put(member.node().nextRequestId()));
  }

  /** A linearizable read that begins when some member has applied the index. */
  void read(long index) {
    member.node().inbox.awaitReadIndex(new Read(index));
  }

  void remove(long removed) {
    var present = member.status().configuration();
    var voters = present.voters().stream().filter(id -> id != removed).toList();
    var target = new Configuration(present.version() + 1, voters, List.of(), List.of(), List.of());
    member.node().inbox.change(MemberChange.getDefaultInstance(), target, _ -> {});
  }

  /** Responds to the clients that wait for this entry, as {@code ApplyStage} does. */
  void applied(Entry entry) {
    var pending = member.node().pending;
    switch (entry.type()) {
      case NO_OP -> pending.failOlderThan(entry.term());
      case COMMAND -> pending.complete(requestId(entry.payload()), DONE);
      case CONFIGURATION -> pending.complete(changeId(entry), DONE);
    }
  }

  /** The store contains this entry already, so its result is unknown. */
  void skipped(Entry entry) {
    var pending = member.node().pending;
    switch (entry.type()) {
      case NO_OP -> {}
      case COMMAND -> pending.fail(requestId(entry.payload()), EtcdError.TIMEOUT);
      case CONFIGURATION -> pending.fail(changeId(entry), EtcdError.TIMEOUT);
    }
  }

  private static long changeId(Entry change) {
    return requestId(ConfigurationCodec.decodeWithNote(change.payload()).note());
  }

  static long requestId(Bytes command) {
    try {
      return Command.parseFrom(command.toArray()).getRequestId();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  private final class Put implements Completion<ApplyResult> {
    private final long requestId;

    Put(long requestId) {
      this.requestId = requestId;
    }

    @Override
    public boolean allowsResend() {
      return true;
    }

    @Override
    public void complete(Outcome<ApplyResult> outcome) {
      switch (outcome) {
        case Outcome.Success<?> _ -> {
          if (member.links.hasForwardBefore(termOfEntry())) {
            member.reach(Departure.PUT_IS_RESENT);
          }
        }
        case Outcome.Failure<?>(var error) when error == EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL -> {
          if (member.links.hasForwardBefore(Long.MAX_VALUE)
              && member.wal.readable().firstIndex() > 1
              && !member.history.termsLed.contains(member.status().term())) {
            member.reach(Departure.PUT_MAY_BE_IN_SNAPSHOT);
          }
        }
        case Outcome.Failure<?>(var error) when error == EtcdError.TIMEOUT ->
            member.reach(Departure.PUT_IS_IN_REPLACEMENT);
        case Outcome.Failure<?> _ -> member.history.refusedPuts.add(requestId);
      }
    }

    private long termOfEntry() {
      return member.store.content().entries().stream()
          .filter(entry -> entry.type() == EntryType.COMMAND)
          .filter(entry -> requestId(entry.payload()) == requestId)
          .findAny()
          .orElseThrow()
          .term();
    }
  }

  private final class Read implements Completion<Long> {
    private final long mustSee;
    private final long firstTerm = member.status().term();
    private final boolean needsRepair;

    Read(long mustSee) {
      this.mustSee = mustSee;
      this.needsRepair =
          member.store.isStopped() && member.store.content().position().index() < mustSee;
    }

    @Override
    public void complete(Outcome<Long> outcome) {
      if (outcome instanceof Outcome.Success) {
        long seen = member.store.content().position().index();
        Broken.unless(seen >= mustSee, "I17: a read at entry %d misses entry %d", seen, mustSee);
        if (needsRepair) {
          member.reach(Departure.READ_WAITS_FOR_REPAIR);
        }
        if (member.status().term() > firstTerm) {
          member.reach(Departure.READ_OUTLASTS_TERM);
        }
      }
    }
  }
}
