package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.replication.replica.RecordingReplica;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DivergenceReporterTest {
  private final RecordingReplica replica = new RecordingReplica();

  /** With authentication on, nobody may raise an alarm but administrators and members. */
  @Test
  @Tag("MT24")
  void theAlarmIsRaisedInTheMembersName() {
    new DivergenceReporter(
            replica,
            new DataDirectory(
                new SimulatedDisk(1), Path.of("/"), Path.of("/data"), Path.of("/wal")))
        .undecided(1_000);

    assertThat(replica.commands).hasSize(1);
    assertThat(replica.commands.getFirst().getAlarm().getAlarm()).isEqualTo(AlarmType.CORRUPT);
    assertThat(replica.commands.getFirst().getCaller().getMember()).isTrue();
  }
}
