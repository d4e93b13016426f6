package dev.keelson.server.replication;

import dev.keelson.api.command.Capabilities;
import dev.keelson.api.command.VersionChange;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.VersionRegister;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;

/**
 * Lets the cluster speak the lowest version of its members ("keelson-version"). Each proposes what
 * it misses, as one that was an older version for a while has passed over changes; one that comes
 * too late has no effect.
 */
public final class ClusterVersionUpdater extends ReportingRound implements AutoCloseable {
  public static final String WORKER = "keelson-version";

  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long self;
  private final Supplier<MemberTable> members;
  private final Supplier<ClusterVersion> version;
  private final Support support;
  private final Replica replica;
  private final Worker worker;
  private volatile boolean underWay;

  /**
   * What the members support at the moment.
   *
   * @param spokenBy the newest version that a peer speaks, or {@link ClusterVersion#AWAY}
   * @param usable see {@link ClusterVersion#usable}
   */
  public record Support(LongToIntFunction spokenBy, Supplier<Capabilities> usable) {}

  /**
   * Does nothing before {@link #start}.
   *
   * @param members as of the last applied entry
   * @param version as of the last applied entry
   */
  public ClusterVersionUpdater(
      long self,
      Supplier<MemberTable> members,
      Supplier<ClusterVersion> version,
      Support support,
      Replica replica,
      MemberFailure failure,
      Worker worker) {
    super(cause -> failure.memberFailed(WORKER, cause));
    this.self = self;
    this.members = members;
    this.version = version;
    this.support = support;
    this.replica = replica;
    this.worker = worker;
  }

  public void start() {
    worker.start(this);
  }

  @Override
  public long run() {
    var now = version.get();
    boolean isMember = members.get().find(self).isPresent();
    if (!underWay && isMember && replica.status().hasLeader()) {
      now.next(othersSpeak(), support.usable().get()).ifPresent(this::propose);
    }
    return now.isDecided() ? PAUSE_NANOS : FIRST_NANOS;
  }

  private List<Integer> othersSpeak() {
    return members.get().members().stream()
        .filter(member -> member.id() != self)
        .map(member -> support.spokenBy().applyAsInt(member.id()))
        .toList();
  }

  private void propose(VersionChange change) {
    underWay = true;
    replica.propose(VersionRegister.command(change).build(), unused -> underWay = false);
  }

  @Override
  public void close() {
    worker.close();
  }
}
