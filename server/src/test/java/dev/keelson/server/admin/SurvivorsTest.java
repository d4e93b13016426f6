package dev.keelson.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.Machine;
import dev.keelson.server.admin.RandomDirectory.Shape;
import dev.keelson.server.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SurvivorsTest {
  @TempDir private Path data;

  @Test
  void recoveryDropsACorruptWalRecordThatTheStoreContains() throws Exception {
    var tools = Machine.own(ServerConfig.of("--data-dir=" + data)).storage();
    new RandomDirectory(new Random(1), new Shape(true, false, false)).write(tools, data);
    try (var files = Files.list(data.resolve("member/wal"))) {
      Path oldest = files.filter(file -> file.toString().endsWith(".wal")).sorted().toList().get(0);
      byte[] bytes = Files.readAllBytes(oldest);
      bytes[bytes.length / 2] ^= 1;
      Files.write(oldest, bytes);
    }

    long last;
    try (var member = StoppedMember.open(tools, data, Optional.empty())) {
      assertThat(member.log().damage()).isPresent();
      last = member.last().index();
      Survivors.of(List.of(member)).recover(0);
    }

    try (var member = StoppedMember.open(tools, data, Optional.empty())) {
      assertThat(member.log().damage()).isEmpty();
      assertThat(member.last().index()).isEqualTo(last + 1);
      assertThat(member.latest().configuration().voters()).containsExactly(member.id());
    }
  }
}
