package dev.keelson.simulation;

import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.FaultPlan.Operation;
import dev.keelson.machine.testing.FaultPlan.Verdict;
import dev.keelson.raft.Message;
import dev.keelson.server.api.call.StreamHandler;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation finds planted bugs: mutants by their number in docs/internals/testing.md. */
@Tag("full")
@Tag("safety")
public class PlantedBugTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  /** A bug, the first seed that shows it, and the invariants one of which must find it. */
  public enum Bug implements Planted {
    /** 12, and worse: every request for a vote is granted. */
    EVERY_VOTE_IS_GRANTED(1, "I1", "I2", "I7") {
      @Override
      public Message said(MemberLife by, Message message) {
        return message instanceof Message.VoteResponse(var from, var to, var term, var pre, _)
            ? new Message.VoteResponse(from, to, term, pre, true)
            : message;
      }
    },
    /**
     * 10: a follower acknowledges its own last entry instead of the last one that matches the
     * leader's.
     */
    A_SUCCESS_REPORTS_THE_OWN_LOGS_END(1, "I10", "I6", "I5") {
      @Override
      public Message said(MemberLife by, Message message) {
        return message
                instanceof Message.AppendAccepted(var from, var to, var term, var match, var _)
            ? new Message.AppendAccepted(
                from, to, term, Math.max(match, by.core().replica().status().lastIndex()))
            : message;
      }
    },
    /** 13: a follower reports a match when the entry before the new ones differs. */
    A_MISMATCH_IS_CALLED_A_MATCH(0, "I10", "I6", "I5") {
      @Override
      public Message said(MemberLife by, Message message) {
        return message
                instanceof Message.AppendRejected(var from, var to, var term, var rejected, _)
            ? new Message.AppendAccepted(from, to, term, rejected)
            : message;
      }
    },
    /** The leader never gets the read-index requests of followers. */
    FOLLOWERS_READ_NOTHING(1, "liveness") {
      @Override
      public Message said(MemberLife by, Message message) {
        return message instanceof Message.ReadIndexRequest(var from, var to, var term, _)
            ? new Message.HeartbeatResponse(from, to, term, 0)
            : message;
      }
    },
    /** 31: the disk reports syncs that it does not do. */
    SYNCS_DO_NOTHING(0, "I25", "I8", "I7", "I5", "I15", "restart") {
      @Override
      public FaultPlan disk() {
        return (number, operation, path) ->
            operation == Operation.SYNC && path.toString().contains("wal")
                ? Verdict.LOSE
                : Verdict.PROCEED;
      }
    },
    /** Mutant 43. */
    A_WATCH_BEGINS_ONE_LATE(1, "I19", "liveness") {
      @Override
      public StreamHandler<WatchRequest, WatchResponse> watch(
          MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
        return client -> new WatchBugs.BeginsOneLate(sound, client);
      }
    },
    /** Mutant 44. */
    A_WATCH_LOSES_THE_FIRST_EVENTS(1, "I19", "liveness") {
      @Override
      public StreamHandler<WatchRequest, WatchResponse> watch(
          MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
        return client -> new WatchBugs.LosesTheFirst(sound, client);
      }
    },
    /** WA-prev: events lack the lease of their key. */
    A_WATCH_FORGETS_THE_LEASE(1, "I19") {
      @Override
      public StreamHandler<WatchRequest, WatchResponse> watch(
          MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
        return client -> new WatchBugs.ForgetsTheLease(sound, client);
      }
    },
    /** Mutant 45. */
    A_WATCH_TELLS_PROGRESS_TOO_EARLY(1, "I19", "liveness") {
      @Override
      public StreamHandler<WatchRequest, WatchResponse> watch(
          MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
        return client -> new WatchBugs.TellsProgressTooEarly(sound, client);
      }
    },
    /** W14: a client that resumes after the last header it got would miss events. */
    HEADERS_ARE_AHEAD_OF_THEIR_WATCHERS(1, "I19") {
      @Override
      public StreamHandler<WatchRequest, WatchResponse> watch(
          MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
        return client -> new WatchBugs.NamesWhatIsToCome(sound, client);
      }
    },
    /** Mutant 46. */
    A_WATCH_SENDS_AGAIN(1, "I19", "liveness") {
      @Override
      public StreamHandler<WatchRequest, WatchResponse> watch(
          MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
        return client -> new WatchBugs.SendsAgain(sound, client);
      }
    },
    /** Mutant 48. */
    A_WATCH_SKIPS_WHAT_WAS_COMPACTED(13, "I19", "liveness") {
      @Override
      public StreamHandler<WatchRequest, WatchResponse> watch(
          MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
        return client -> new WatchBugs.SkipsWhatWasCompacted(sound, client);
      }
    },
    /** Mutant 49. */
    A_WATCH_MIXES_REVISIONS(1, "I19", "liveness") {
      @Override
      public StreamHandler<WatchRequest, WatchResponse> watch(
          MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
        return client -> new WatchBugs.MixesRevisions(sound, client);
      }
    },
    /** 52: every member answers that the lease is renewed, and does not renew it. */
    RENEWALS_ARE_ANSWERED_BY_ANYBODY(1, "I20", "liveness") {
      @Override
      public StreamHandler<LeaseKeepAliveRequest, LeaseKeepAliveResponse> keepAlive(
          StreamHandler<LeaseKeepAliveRequest, LeaseKeepAliveResponse> sound) {
        return client -> new AnswersRenewals(sound, client);
      }
    },
    /** 56: the keys of a lease are not stored. */
    ATTACHMENTS_ARE_NOT_KEPT(
        1,
        "I13",
        "I15",
        "I16",
        "I18",
        "I19",
        "I20",
        "I24",
        "I25",
        "DU-ack",
        "liveness",
        "no-failure",
        "exception") {
      @Override
      public EngineFactory engines(SimulatedMember by, EngineFactory sound) {
        return new AlteredEngines(sound, Family.LEASES, key -> key.length > Long.BYTES + 1);
      }
    };

    /** Answers at once, with a TTL that no leader has granted. */
    private static final class AnswersRenewals
        extends AlteredStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
      AnswersRenewals(
          StreamHandler<LeaseKeepAliveRequest, LeaseKeepAliveResponse> sound,
          StreamSink<LeaseKeepAliveResponse> client) {
        super(sound, client);
      }

      @Override
      LeaseKeepAliveRequest asked(LeaseKeepAliveRequest request) {
        client.send(LeaseKeepAliveResponse.newBuilder().setID(request.getID()).setTTL(3).build());
        return request.toBuilder().setID(1).build();
      }

      @Override
      void told(LeaseKeepAliveResponse response) {}
    }

    private final long seed;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    private final List<String> invariants;

    Bug(long seed, String... invariants) {
      this.seed = seed;
      this.invariants = List.of(invariants);
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void isFoundByAnInvariantThatItBreaks(Bug bug) {
    Hunt.from(bug.seed).mustFind(bug, bug.invariants);
  }
}
