package dev.keelson.simulation;

import dev.keelson.server.api.service.AuthDependencies;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.PublishedAuthState;
import dev.keelson.storage.mvcc.ForwardingView;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;

/**
 * Reads that are answered from an outdated state: mutants 38 and 59 of docs/internals/testing.md.
 */
final class ReadBugs {
  private ReadBugs() {}

  /** 59: permissions are checked by users and roles that were read too long ago. */
  static ServiceDependencies judgesByFormerRights(ServiceDependencies sound) {
    var auth = sound.auth();
    var replica = new LooksUpRights(sound.replica(), auth.published());
    return replica.in(sound, new AuthDependencies(replica.shown, auth.tokens(), auth.passwords()));
  }

  /** Each read uses the users and roles that were current at the read before. */
  private static final class LooksUpRights extends AlteredReplica {
    final PublishedAuthState shown;
    private final PublishedAuthState published;
    private AuthState next;

    LooksUpRights(Replica sound, PublishedAuthState published) {
      super(sound);
      this.published = published;
      this.next = published.current();
      this.shown = new PublishedAuthState(next);
    }

    @Override
    public void awaitReadIndex(Completion<Long> completion) {
      shown.publish(next);
      next = published.current();
      super.awaitReadIndex(completion);
    }
  }

  /** 38: the revision is that of the new state, the data that of the one before. */
  static final class FormerData extends ForwardingView {
    FormerData(ReadView sound) {
      super(sound);
    }

    @Override
    public RangeOutcome range(RangeQuery query, ReadMemory memory) {
      long before = Math.max(1, Math.max(revision() - 1, compactRevision()));
      return super.range(query.revision() > 0 ? query : query.withRevision(before), memory);
    }
  }
}
