package dev.keelson.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.raft.Consensus;
import dev.keelson.server.api.call.StreamHandler;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.lease.TamperedLeases;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The simulation finds members with one wrong part: some of mutants 43 to 58 of
 * docs/internals/testing.md.
 */
@Tag("mutants")
@Tag("full")
@Tag("safety")
class PlantedPartTest {
  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void loudAgain() {
    quiet.close();
  }

  /** A wrong part, the first seed that shows it, and the invariants one of which must find it. */
  enum Part implements Planted {
    /** 38, in reads: the revision is new while the data is still old. */
    READS_SEE_THE_DATA_BEFORE(Hunt.through(Ordeal.of(3, 5_000), 0), "I18") {
      @Override
      public ReadView view(ReadView sound) {
        return new ReadBugs.FormerData(sound);
      }
    },
    /** Mutant 43. */
    CATCH_UP_ENDS_ONE_EARLY(2, "I19", "liveness") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        return HubBugs.plant(by, sound, HubBugs::endsOneEarly, hub -> hub);
      }
    },
    /** Mutant 44. */
    CATCH_UP_READS_AN_EARLIER_STATE(1, "I19", "liveness") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        return HubBugs.plant(by, sound, HubBugs::readsAnEarlierState, hub -> hub);
      }
    },
    /** Mutant 47. */
    A_FUTURE_START_MATCHES_NOW(2, "I19") {
      @Override
      public StreamHandler<WatchRequest, WatchResponse> watch(
          MemberLife by, StreamHandler<WatchRequest, WatchResponse> sound) {
        return client -> new WatchBugs.MatchesNow(by, sound, client);
      }
    },
    /** Mutant 48. */
    CATCH_UP_SEES_NO_COMPACTION(11, "I19", "liveness") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        return HubBugs.plant(by, sound, HubBugs::seesNoCompaction, hub -> hub);
      }
    },
    /** Mutant 49. */
    REVISIONS_ARE_MIXED(7, "I19", "liveness") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        return HubBugs.plant(by, sound, history -> history, HubBugs::mixesRevisions);
      }
    },
    /** Mutant 50. */
    WHAT_WAS_BEFORE_IS_TOO_OLD(1, "I19") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        return HubBugs.plant(by, sound, HubBugs::readsTooFarBack, HubBugs::withoutPrevious);
      }
    },
    /** Mutant 51. */
    AN_OLD_LEADER_ENDS_LEASES(Hunt.in(Template.LEASES_RENEWED_BY_THE_NEXT_LEADER, 0), "I20") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        TamperedLeases.tamper(
            by.core().leases(), to -> new LeaseBugs.EndsUnconditionally(by, to, true));
        return sound;
      }
    },
    /** Mutant 52. */
    A_LEADER_RENEWS_UNASKED(Hunt.in(Template.LEASES_AND_A_LEADER_THAT_HEARS_NOTHING, 1), "I20") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        TamperedLeases.tamper(by.core().leases(), LeaseBugs.ConfirmsItself::new);
        return sound;
      }
    },
    /** Mutant 53. */
    A_CLIENT_COUNTS_FROM_THE_ANSWER(Hunt.in(Template.LEASES_AND_LATE_ANSWERS, 0), "I20") {
      @Override
      public long leaseBegins(long calledAt, long answeredAt) {
        return answeredAt;
      }
    },
    /** Mutant 54. */
    A_LEASE_ENDS_KEY_BY_KEY(1, "I20") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        TamperedLeases.tamper(by.core().leases(), to -> new LeaseBugs.EndsKeyByKey(by, to));
        return sound;
      }
    },
    /** Mutant 55. */
    AN_END_MEETS_THE_NEXT_LEASE(Hunt.in(Template.LEASES_RENEWED_BY_THE_NEXT_LEADER, 0), "I20") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        TamperedLeases.tamper(
            by.core().leases(), to -> new LeaseBugs.EndsUnconditionally(by, to, false));
        return sound;
      }
    },
    /** LE-max: a lease that no client renews expires. */
    LEASES_NEVER_END(1, "I20") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        TamperedLeases.tamper(by.core().leases(), LeaseBugs.NeverEnds::new);
        return sound;
      }
    },
    /** Mutant 57. */
    A_LEASE_ENDS_BY_THE_CLOCK_OF_WHO_APPLIES(Hunt.in(Template.LEASES_AND_LATE_ANSWERS, 0), "I13") {
      @Override
      public Consensus.Factory consensus(SimulatedMember by) {
        return ApplyBugs.roundsByItsClock(by);
      }
    },
    /** 58: the changes of a revision are in an order that differs by member. */
    CHANGES_COME_IN_AN_ORDER_OF_ITS_OWN(0, "I13") {
      @Override
      public EngineFactory engines(SimulatedMember by, EngineFactory sound) {
        return by.number() % 2 == 1 ? new ShuffledEngines(sound) : sound;
      }
    },
    /** ADR 29: the store does not record that it is ahead of the WAL. */
    THE_LEAD_IS_NOT_RECORDED(Hunt.in(Template.POWER_LOSS_AHEAD_OF_THE_WAL, 0), "restart") {
      @Override
      public EngineFactory engines(SimulatedMember by, EngineFactory sound) {
        return new AlteredEngines(
            sound, Family.META, key -> new String(key, ISO_8859_1).endsWith("ahead-of-wal"));
      }
    },
    /** ADR 29: a member acknowledges what it has received, as it would apply it. */
    UNSYNCED_ENTRIES_ARE_ACKNOWLEDGED(
        Hunt.in(Template.POWER_LOSS_AHEAD_OF_THE_WAL, 0), "I6", "I10") {
      @Override
      public Consensus.Factory consensus(SimulatedMember by) {
        return ApplyBugs.acknowledgesAtOnce();
      }
    },
    /** Mutant 59. */
    RIGHTS_ARE_THOSE_AT_HAND(Hunt.in(Template.RIGHTS, 1), "I13") {
      @Override
      public Consensus.Factory consensus(SimulatedMember by) {
        return ApplyBugs.judgesByWhatItHasAtHand(by);
      }
    },
    /** Mutant 59, in reads. */
    READS_ARE_JUDGED_BY_FORMER_RIGHTS(Hunt.in(Template.RIGHTS, 0), "I21") {
      @Override
      public ServiceDependencies parts(MemberLife by, ServiceDependencies sound) {
        return ReadBugs.judgesByFormerRights(sound);
      }
    },
    /** Mutant 60. */
    COMMANDS_ARE_APPLIED_AS_THREADS_FINISH(Hunt.through(Ordeal.of(3, 5_000), 0), "I13") {
      @Override
      public Consensus.Factory consensus(SimulatedMember by) {
        return ApplyBugs.appliesAsThreadsFinish();
      }
    };

    @SuppressWarnings("ImmutableEnumChecker") // functions of nothing but a seed
    private final Hunt hunt;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    private final List<String> invariants;

    Part(long seed, String... invariants) {
      this(Hunt.from(seed), invariants);
    }

    Part(Hunt hunt, String... invariants) {
      this.hunt = hunt;
      this.invariants = List.of(invariants);
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void isFoundByAnInvariantThatItBreaks(Part part) {
    part.hunt.mustFind(part, part.invariants);
  }
}
