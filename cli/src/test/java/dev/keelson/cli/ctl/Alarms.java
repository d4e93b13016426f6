package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.client.KeelsonClient;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** Raises alarms, which no command does. */
public final class Alarms {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Alarms() {}

  /** Raises the CORRUPT alarm, which stays until it is disarmed. Retries during an election. */
  public static void raise(String endpoint) {
    var request =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.CORRUPT)
            .build();
    try (var client =
        KeelsonClient.builder().endpoints(List.of(endpoint)).callTimeout(TIMEOUT).build()) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .ignoreExceptions()
          .until(
              () ->
                  client
                          .raw()
                          .change(MaintenanceGrpc.getAlarmMethod(), request)
                          .join()
                          .getAlarmsCount()
                      > 0);
    }
  }
}
