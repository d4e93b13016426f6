package dev.keelson.server.maintenance.space;

import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.server.health.MemberHealth;
import dev.keelson.server.health.MemberHealth.DiskLevel;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.Quota;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this member within its quota, and raises the alarm NOSPACE at the end of the quota or when
 * the health policy refuses writes (Q2). It disarms the alarm once there has been space for a
 * while. Thread-safe, except for {@link #diskIs}.
 */
public final class SpaceGuard implements Quota {
  private static final Logger log = LoggerFactory.getLogger(SpaceGuard.class);

  /** So many looks in a row must find room before an alarm ends. */
  private static final int ROOMY_LOOKS = 30;

  /** A tenth of the quota must be free then. */
  private static final int SLACK = 10;

  private final long memberId;
  private final QuotaRule rule;
  private final LongSupplier storedBytes;
  private final Supplier<List<AlarmMember>> alarms;
  private final Replica replica;
  private final MemberHealth health;
  private final LongPredicate speaksFor;

  /** The latest attempt to raise the alarm: whether it came about, once that is known. */
  private final AtomicReference<CompletableFuture<Boolean>> raising =
      new AtomicReference<>(CompletableFuture.completedFuture(true));

  private int roomyLooks;

  /**
   * A guard that assumes free space until {@code DiskWatch} reports otherwise.
   *
   * @param storedBytes what the store takes by its own exact count
   * @param alarms the raised ones
   * @param speaksFor whether this member may disarm the alarm of another one
   */
  public SpaceGuard(
      long memberId,
      QuotaRule rule,
      LongSupplier storedBytes,
      Supplier<List<AlarmMember>> alarms,
      Replica replica,
      MemberHealth health,
      LongPredicate speaksFor) {
    this.memberId = memberId;
    this.rule = rule;
    this.storedBytes = storedBytes;
    this.alarms = alarms;
    this.replica = replica;
    this.health = health;
    this.speaksFor = speaksFor;
  }

  @Override
  public boolean admits(long charge) {
    if (charge == 0
        || (!health.refusesWrites() && storedBytes.getAsLong() + charge < rule.limitBytes())) {
      return true;
    }
    raise();
    return false;
  }

  @Override
  public void whenAlarmStands(Runnable then) {
    var unused = raising.get().thenRun(then);
  }

  @Override
  public long reportedBytes() {
    return rule.reportedBytes();
  }

  @Override
  public boolean isSuspended() {
    return health.decision().space().isSuspended();
  }

  /** Called once a second. A member without clients raises its alarm here. */
  void diskIs(DiskLevel level) {
    health.diskIs(level, isRaised(memberId));
    long stored = storedBytes.getAsLong();
    if (health.refusesWrites() || stored >= rule.limitBytes()) {
      raise();
    }
    endAlarms(!health.refusesWrites() && stored < rule.limitBytes() - rule.limitBytes() / SLACK);
  }

  private void endAlarms(boolean isRoomy) {
    roomyLooks = isRoomy ? roomyLooks + 1 : 0;
    if (roomyLooks < ROOMY_LOOKS) {
      return;
    }
    roomyLooks = 0;
    for (var alarm : alarms.get()) {
      long member = alarm.getMemberID();
      if (alarm.getAlarm() == AlarmType.NOSPACE && (member == memberId || speaksFor.test(member))) {
        log.info(
            "space is available again: disarming alarm NOSPACE member={}",
            Long.toHexString(member));
        propose(AlarmRequest.AlarmAction.DEACTIVATE, member, unused -> {});
      }
    }
  }

  /** One proposal at a time; a failed one is repeated by the next check (MT5). */
  private void raise() {
    var latest = raising.get();
    var attempt = new CompletableFuture<Boolean>();
    if (isRaised(memberId) || !latest.isDone() || !raising.compareAndSet(latest, attempt)) {
      return;
    }
    log.warn(
        "raising alarm NOSPACE stored={} quota={} disk_low={}",
        storedBytes.getAsLong(),
        rule.reportedBytes(),
        health.refusesWrites());
    propose(
        AlarmRequest.AlarmAction.ACTIVATE,
        memberId,
        outcome -> attempt.complete(outcome instanceof Outcome.Success<?>));
  }

  private void propose(
      AlarmRequest.AlarmAction action, long member, Completion<ApplyResult> completion) {
    var request =
        AlarmRequest.newBuilder().setAction(action).setMemberID(member).setAlarm(AlarmType.NOSPACE);
    var command =
        Command.newBuilder().setAlarm(request).setCaller(Caller.newBuilder().setMember(true));
    replica.propose(command.build(), completion);
  }

  private boolean isRaised(long member) {
    return alarms.get().stream()
        .anyMatch(alarm -> alarm.getMemberID() == member && alarm.getAlarm() == AlarmType.NOSPACE);
  }
}
