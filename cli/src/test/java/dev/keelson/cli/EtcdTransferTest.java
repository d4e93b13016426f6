package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.RunningCommand;
import dev.keelson.cli.transfer.TransferContract;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EtcdTransferTest extends TransferContract {
  private final ReservedPort client = ReservedPort.any();
  private final ReservedPort peer = ReservedPort.any();
  private Optional<TestProcess> etcd = Optional.empty();

  @Override
  protected String start() throws IOException {
    External.needsEtcd();
    etcd =
        Optional.of(
            RealEtcd.start(
                directory,
                List.of(
                    "--data-dir=" + directory.resolve("etcd"),
                    "--listen-client-urls=" + client.url(),
                    "--advertise-client-urls=" + client.url(),
                    "--listen-peer-urls=" + peer.url(),
                    "--initial-advertise-peer-urls=" + peer.url(),
                    "--initial-cluster=default=" + peer.url())));
    return client.url();
  }

  @Test
  void undoOfAFileWithoutAPrefixIsLimitedToItsKeys() throws IOException {
    ok("put /a/b/1 old");
    Files.writeString(file(), ok("get /a/ --prefix -w json"));
    ok("put /a/b/1 new");

    assertThat(ok("import FILE --yes")).containsAnyOf("export /a/b/ --at=3 > ", "keelson undo 4");
  }

  @Test
  void conflictOfEditOffersCommandsThatEtcdHas() throws Exception {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    var environment = new HashMap<>(environment());
    environment.put("EDITOR", "cat " + pipe + " >");
    var edit = RunningCommand.start(environment, "edit", "/k");
    try (var typing = Files.newOutputStream(pipe)) { // opens once the editor reads
      ok("put /k theirs");
      typing.write('m');
    }
    String said = edit.awaitEnd().said();
    var shell = new Pasted(directory, environment(), "");

    assertThat(shell.follow(said, "get")).isEqualTo("/k\ntheirs\n");
    shell.follow(said, "put");
    assertThat(ok("get /k")).isEqualTo("/k\nm\n");
    Files.delete(Path.of(said.replaceFirst("(?s).* < (\\S+)\n.*", "$1")));
  }

  @AfterEach
  void stop() {
    etcd.ifPresent(TestProcess::close);
    client.close();
    peer.close();
  }
}
