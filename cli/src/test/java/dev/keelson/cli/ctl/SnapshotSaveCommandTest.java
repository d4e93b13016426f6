package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot is saved from a member, or it is said why not. */
@Timeout(300)
class SnapshotSaveCommandTest {
  @TempDir private Path data;
  @TempDir private Path folder;

  private static Run save(Program program, Path target, Map<String, String> environment) {
    var words = List.of("snapshot", "save", target.toString());
    return Run.of(Run.call(program, words, environment), "");
  }

  @Test
  @Tag("OP1")
  @Tag("case-227")
  void theFileHoldsTheKeys() throws IOException {
    try (var member = TestMember.start(data)) {
      for (String line : List.of("put a old", "put a new", "del a", "put b other")) {
        assertThat(Run.of(line, member.environment()).exitCode()).isZero();
      }
      for (Program program : List.of(Program.KEELSON, Program.ETCDCTL)) {
        Path target = folder.resolve(program.text());

        assertThat(save(program, target, member.environment()))
            .isEqualTo(new Run(0, "Snapshot saved at " + target + "\nServer version 3.7.0\n"));

        assertThat(Files.size(target) % 512).as("database and digest").isEqualTo(32);
        assertThat(Files.getPosixFilePermissions(target))
            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(values(target)).containsExactly("2 a=old", "3 a=new", "4 a=", "5 b=other");
      }
      assertThat(folder).isDirectoryNotContaining("glob:**.part");
    }
  }

  private static List<String> values(Path file) throws IOException {
    var values = new ArrayList<String>();
    Consumer<StoredChange> add =
        change ->
            values.add(
                "%d %s=%s"
                    .formatted(
                        change.main(),
                        change.keyValue().getKey().toStringUtf8(),
                        change.keyValue().getValue().toStringUtf8()));
    try (var store = EtcdStore.open(file)) {
      store.changes(add::accept);
    }
    return values;
  }

  @Test
  void aDirectoryIsRefusedBeforeAnythingIsCopied() {
    try (var port = ReservedPort.any()) {
      Run run = save(Program.KEELSON, folder, Map.of("ETCDCTL_ENDPOINTS", port.endpoint()));

      assertThat(run)
          .isEqualTo(
              new Run(
                  5, "Error: could not save the snapshot as " + folder + ": it is a directory\n"));
    }
  }

  @Test
  @Tag("OP1")
  @Tag("case-226")
  void oneMemberIsAsked() {
    try (var one = ReservedPort.any();
        var other = ReservedPort.any()) {
      var two = Map.of("ETCDCTL_ENDPOINTS", one.endpoint() + "," + other.endpoint());

      assertThat(save(Program.ETCDCTL, folder.resolve("backup"), two).said())
          .startsWith("Error: snapshot must be requested to one selected node, not multiple");
    }
  }
}
