package dev.keelson.server.bootstrap;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.MemberAttributes;
import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;

/**
 * Tells the cluster this member's name and client URLs, until it is known ("keelson-publish").
 * Telling it twice does no harm.
 */
public final class MemberPublisher implements Round, AutoCloseable {
  private static final String NAME = "keelson-publish";
  private static final long RETRY_NANOS = 500_000_000;

  private final Replica replica;
  private final Command command;
  private final Runnable whenKnown;
  private final MemberFailure failure;
  private final Worker worker;
  private volatile State state = State.UNTOLD;

  private enum State {
    UNTOLD,
    UNDER_WAY,
    KNOWN
  }

  private MemberPublisher(
      Replica replica, Member self, Runnable whenKnown, MemberFailure failure, Worker worker) {
    this.replica = replica;
    this.command =
        Command.newBuilder()
            .setMemberAttributes(
                MemberAttributes.newBuilder()
                    .setMemberId(self.id())
                    .setName(self.name())
                    .setIncarnation(self.incarnation())
                    .addAllClientUrls(self.clientUrls()))
            .build();
    this.whenKnown = whenKnown;
    this.failure = failure;
    this.worker = worker;
  }

  /**
   * Begins to tell.
   *
   * @param whenKnown runs once, on one of the member's threads; must not block
   */
  public static MemberPublisher start(
      Replica replica, Member self, Runnable whenKnown, MemberFailure failure, Workers workers) {
    var worker = workers.worker(NAME);
    var publisher = new MemberPublisher(replica, self, whenKnown, failure, worker);
    worker.start(publisher);
    return publisher;
  }

  @Override
  public long run() {
    if (state == State.UNTOLD) {
      state = State.UNDER_WAY;
      replica.propose(command, this::told);
    }
    return state == State.KNOWN ? WHEN_WOKEN : RETRY_NANOS;
  }

  private void told(Outcome<ApplyResult> outcome) {
    if (outcome instanceof Outcome.Success<ApplyResult>) {
      state = State.KNOWN;
      whenKnown.run();
    } else {
      state = State.UNTOLD;
    }
  }

  @Override
  public void failed(Throwable cause) {
    failure.memberFailed(NAME, cause);
  }

  @Override
  public void close() {
    worker.close();
  }
}
