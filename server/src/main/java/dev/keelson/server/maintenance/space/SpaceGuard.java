package dev.keelson.server.maintenance.space;

import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.server.maintenance.space.OtherMembers.Room;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.Quota;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this member within the quota and the free space of its disk (Q2). A member whose disk is
 * low stands aside while a majority of the others has room; otherwise it raises the alarm NOSPACE,
 * as at the end of the quota. The alarm ends by itself once there has been room for a while.
 * Thread-safe, but for {@link #diskIs}.
 */
public final class SpaceGuard implements Quota {
  private static final Logger log = LoggerFactory.getLogger(SpaceGuard.class);

  /** Members on one disk have all told that it is low by then. */
  private static final int LOOKS_BEFORE_ASIDE = 3;

  /** So many looks may pass while it is not known how the others stand, as after a restart. */
  private static final int LOOKS_IN_DOUBT = 10;

  /** So many looks in a row must find room before an alarm ends. */
  private static final int ROOMY_LOOKS = 30;

  /** A tenth of the quota must be free then. */
  private static final int SLACK = 10;

  private final long memberId;
  private final QuotaRule rule;
  private final LongSupplier storedBytes;
  private final Supplier<List<AlarmMember>> alarms;
  private final Replica replica;
  private final OtherMembers others;

  /** The latest attempt to raise the alarm: whether it came about, once that is known. */
  private final AtomicReference<CompletableFuture<Boolean>> raising =
      new AtomicReference<>(CompletableFuture.completedFuture(true));

  private int sparedLooks;
  private int looksInDoubt;
  private int roomyLooks;

  /** Whether the disk is low, and the others cannot do without this member. */
  private volatile boolean isShort;

  private volatile boolean isAside;

  /**
   * A guard that assumes free space until {@code DiskWatch} reports otherwise.
   *
   * @param storedBytes what the store takes by its own exact count
   * @param alarms the raised ones
   */
  public SpaceGuard(
      long memberId,
      QuotaRule rule,
      LongSupplier storedBytes,
      Supplier<List<AlarmMember>> alarms,
      Replica replica,
      OtherMembers others) {
    this.memberId = memberId;
    this.rule = rule;
    this.storedBytes = storedBytes;
    this.alarms = alarms;
    this.replica = replica;
    this.others = others;
  }

  @Override
  public boolean admits(long charge) {
    if (charge == 0 || (!isShort && storedBytes.getAsLong() + charge < rule.limitBytes())) {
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
  public boolean isAside() {
    return isAside;
  }

  /** Hears how the disk stands, once a second; a member without clients raises its alarm here. */
  void diskIs(boolean low) {
    others.tell(low);
    var room = low ? others.room() : Room.ENOUGH;
    looksInDoubt = room == Room.UNKNOWN ? looksInDoubt + 1 : 0;
    isShort =
        switch (room) {
          case ENOUGH -> false;
          case TOO_LITTLE -> true;
          case UNKNOWN -> isShort || looksInDoubt > LOOKS_IN_DOUBT;
        };
    long stored = storedBytes.getAsLong();
    if (isShort || stored >= rule.limitBytes()) {
      raise();
    }
    // An alarm of this member could not end while it stands aside.
    boolean isSpared = low && room == Room.ENOUGH && !isRaised(memberId);
    sparedLooks = isSpared ? sparedLooks + 1 : 0;
    stand(sparedLooks > LOOKS_BEFORE_ASIDE);
    endAlarms(!isShort && stored < rule.limitBytes() - rule.limitBytes() / SLACK);
  }

  private void stand(boolean aside) {
    boolean before = isAside;
    isAside = others.standAside(aside);
    if (isAside && !before) {
      log.warn(
          "replication suspended: this member is low on disk space, and a majority can"
              + " continue without it");
    } else if (before && !isAside) {
      log.info("replication resumed on this member");
    }
  }

  private void endAlarms(boolean isRoomy) {
    roomyLooks = isRoomy ? roomyLooks + 1 : 0;
    if (roomyLooks < ROOMY_LOOKS) {
      return;
    }
    roomyLooks = 0;
    for (var alarm : alarms.get()) {
      long member = alarm.getMemberID();
      if (alarm.getAlarm() == AlarmType.NOSPACE
          && (member == memberId || others.speaksFor(member))) {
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
        isShort);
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
