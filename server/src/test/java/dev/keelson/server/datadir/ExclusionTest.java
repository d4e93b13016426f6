package dev.keelson.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.datadir.Exclusion.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExclusionTest {
  private final PosixDisk disk = new PosixDisk();
  @TempDir private Path home;

  @Test
  void lineBreaksInAPeersTextDoNotBecomePeerUrls() throws IOException {
    new Exclusion(State.OLD_COPY, "old\nhttp://b:2380", List.of("http://a:2380")).write(disk, home);

    assertThat(Exclusion.read(disk, home))
        .contains(new Exclusion(State.OLD_COPY, "old http://b:2380", List.of("http://a:2380")));
  }

  @Test
  void markerOfThePreviousReleaseIsAFalseStart() throws IOException {
    Files.createFile(home.resolve("REFUSED"));
    assertThat(Exclusion.read(disk, home).map(Exclusion::state)).contains(State.FALSE_START);

    Exclusion.clear(disk, home);
    assertThat(Exclusion.read(disk, home)).isEmpty();
  }
}
