package dev.keelson.server.api.http;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.AlarmGate;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.RangeQuery.Projection;
import dev.keelson.storage.mvcc.ReadView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the small reads by which the health checks prove that this member can serve. */
public final class HealthReads {
  private static final RangeQuery QUERY =
      RangeQuery.all(new KeyRange.Single(Bytes.wrap("health".getBytes(StandardCharsets.US_ASCII))))
          .withProjection(Projection.KEYS_ONLY);

  private final Replica replica;
  private final Supplier<ReadView> views;
  private final Supplier<List<AlarmMember>> alarms;
  private final MemberFailure failure;
  private final Supplier<Optional<NotReadyReason>> standstill;
  private final BooleanSupplier joined;

  /**
   * Reads from this member.
   *
   * @param alarms those that are raised
   * @param failure is called if a read finds damage
   * @param standstill why this member cannot serve although it runs; empty if it can
   * @param joined whether it has caught up with its cluster once
   */
  public HealthReads(
      Replica replica,
      Supplier<ReadView> views,
      Supplier<List<AlarmMember>> alarms,
      MemberFailure failure,
      Supplier<Optional<NotReadyReason>> standstill,
      BooleanSupplier joined) {
    this.replica = replica;
    this.views = views;
    this.alarms = alarms;
    this.failure = failure;
    this.standstill = standstill;
    this.joined = joined;
  }

  boolean isRaised(AlarmType type) {
    return AlarmGate.isRaised(alarms.get(), type);
  }

  boolean hasLeader() {
    return replica.status().hasLeader();
  }

  boolean isLearner() {
    return replica.status().role() == dev.keelson.raft.Role.LEARNER;
  }

  boolean hasJoined() {
    return joined.getAsBoolean();
  }

  /** Why this member cannot serve although it runs; empty if it can. */
  Optional<NotReadyReason> standstill() {
    return standstill.get();
  }

  /** Runs a linearizable read; the result is the error, or empty. */
  void linearizable(Executor executor, Consumer<Optional<String>> result) {
    if (!hasLeader()) {
      // does not wait for the request timeout
      result.accept(Optional.of(EtcdError.NO_LEADER.message()));
      return;
    }
    if (replica.isShedding()) {
      result.accept(Optional.of("the member has fallen behind"));
      return;
    }
    replica.awaitReadIndex(
        outcome ->
            executor.execute(
                () -> {
                  switch (outcome) {
                    case Outcome.Success<Long> unused -> result.accept(serializable());
                    case Outcome.Failure<Long>(var error) ->
                        result.accept(Optional.of(error.message()));
                  }
                }));
  }

  /** Reads from the local store; returns the error, or empty. */
  Optional<String> serializable() {
    try (var view = views.get()) {
      view.range(QUERY);
      return Optional.empty();
    } catch (RuntimeException e) {
      if (StorageError.concernsMember(e)) {
        failure.callFailed(e);
      }
      return Optional.of(StorageError.of(e).callError().message());
    }
  }
}
