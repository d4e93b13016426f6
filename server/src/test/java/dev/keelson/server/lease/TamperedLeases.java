package dev.keelson.server.lease;

import dev.keelson.server.replication.replica.Replica;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.UnaryOperator;

/** Replaces the replica that a lease loop uses, to plant bugs. */
public final class TamperedLeases {
  private TamperedLeases() {}

  /** From now on the loop uses the replica with the bug. */
  public static void tamper(LeaseLoop leaseLoop, UnaryOperator<Replica> mistake) {
    try {
      for (var name : List.of("renewals", "expiry")) {
        var owner = field(leaseLoop, name).get(leaseLoop);
        var context = field(owner, "context");
        var sound = (LeaseContext) context.get(owner);
        context.set(
            owner,
            new LeaseContext(
                mistake.apply(sound.replica()),
                sound.leaseMessages(),
                sound.owner(),
                sound.clock(),
                sound.requestTimeoutNanos(),
                sound.counters()));
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Field field(Object whole, String name) {
    try {
      var field = whole.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException(whole + " has no " + name + " any more", e);
    }
  }
}
