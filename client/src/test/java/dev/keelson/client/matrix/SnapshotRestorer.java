package dev.keelson.client.matrix;

import dev.keelson.server.Machine;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import java.nio.file.Path;

/** Does what {@code keelson snapshot restore} does. Needs the server's Java version. */
final class SnapshotRestorer {
  private SnapshotRestorer() {}

  /** Takes the snapshot, the data directory, the peer URL and the revision bump. */
  public static void main(String[] arguments) throws Exception {
    var config =
        ServerConfig.of(
            "--name=m0",
            "--data-dir=" + arguments[1],
            "--initial-advertise-peer-urls=" + arguments[2],
            "--initial-cluster=m0=" + arguments[2]);
    var machine = Machine.own(config);
    var tools = new StorageEnvironment(machine.disk(), machine.engines(), machine.random());
    var source =
        new SnapshotRestore.Source(Path.of(arguments[0]), false, Long.parseLong(arguments[3]));
    var unused = SnapshotRestore.run(tools, source, config);
  }
}
