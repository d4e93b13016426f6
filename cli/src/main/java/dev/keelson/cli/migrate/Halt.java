package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmRequest.AlarmAction;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.server.state.apply.AlarmRegister;
import java.util.List;

/**
 * Halts a cluster by the alarm CORRUPT. It then refuses every change, also that of a lease's end;
 * NOSPACE would let deletes and the ends of leases pass.
 */
final class Halt {
  /** Its member ID belongs to no cluster, which distinguishes it from real corruption. */
  static final AlarmMember ALARM = AlarmRegister.MIGRATED;

  private Halt() {}

  static List<AlarmMember> alarms(Cluster cluster) throws InterruptedException {
    var list = AlarmRequest.newBuilder().setAction(AlarmAction.GET).build();
    return Calls.await(cluster.read(MaintenanceGrpc.getAlarmMethod(), list)).getAlarmsList();
  }

  static boolean isOn(Cluster cluster) throws InterruptedException {
    return alarms(cluster).contains(ALARM);
  }

  static void begin(Cluster cluster) throws InterruptedException {
    request(cluster, AlarmAction.ACTIVATE);
  }

  static void end(Cluster cluster) throws InterruptedException {
    request(cluster, AlarmAction.DEACTIVATE);
  }

  private static void request(Cluster cluster, AlarmAction action) throws InterruptedException {
    var request =
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(ALARM.getMemberID())
            .setAlarm(ALARM.getAlarm())
            .build();
    var _ = Calls.await(cluster.change(MaintenanceGrpc.getAlarmMethod(), request));
  }
}
