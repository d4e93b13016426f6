package dev.keelson.chaos.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.chaos.history.KeyRange;
import dev.keelson.chaos.history.Operation;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("LK-mutex")
class MutualExclusionTest {
  private final Story story = new Story();
  private long operations;

  @Test
  void ownersMayFollowEachOther() {
    own(1, 1, 2, true);
    own(2, 2.5, 3, true);

    assertThat(story.judgedBy(new MutualExclusion()).found()).isEmpty();
  }

  @Test
  void overlappingOwnersAreAViolation() {
    own(1, 1, 3, true);
    own(2, 2, 2.5, true);

    assertThat(story.judgedBy(new MutualExclusion()).found()).containsOnlyKeys("LK-mutex");
  }

  @Test
  void ownerWhoseLeaseHasExpiredDoesNotCount() {
    own(1, 1, 3, false);
    own(2, 2, 2.5, true);

    assertThat(story.judgedBy(new MutualExclusion()).found()).isEmpty();
  }

  private void own(int lease, double from, double until, boolean isLeaseAlive) {
    var lock = new Request.Lock(KeyRange.utf8("lock"), lease, lease == 2);
    var key = Writes.lockKey(lock);
    add(lease, from, lock, new Outcome.Ok(1, 1, new Response.Lock(2, key)));
    add(lease, until, new Request.Unlock(key), new Outcome.Ok(1, 1, new Response.Unlock(3)));
    add(
        lease,
        until + 1,
        new Request.LeaseRevoke(lease),
        isLeaseAlive
            ? new Outcome.Ok(1, 1, new Response.LeaseRevoke(3))
            : new Outcome.Definite("lease not found"));
  }

  private void add(int process, double second, Request request, Outcome outcome) {
    long at = Story.at(second);
    story.with(new Operation(++operations, process, 0, request, at, at + 1, outcome));
  }
}
