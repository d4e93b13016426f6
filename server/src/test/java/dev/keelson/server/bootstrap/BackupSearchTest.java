package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.config.BackupLocation;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("MB-bootstrap")
@Timeout(120)
class BackupSearchTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir private Path directory;

  @Test
  void otherFilesAreNoBackups() throws IOException {
    var location = new BackupLocation.Directory(directory);
    Files.createFile(directory.resolve("keelson-notes.txt"));
    assertThat(BackupSearch.find(location, new PosixDisk(), LONG)).isEmpty();

    Files.createFile(directory.resolve("keelson-20261223T233005Z-48211-3f9a12c7.db"));
    assertThat(BackupSearch.find(location, new PosixDisk(), LONG)).hasValue(directory.toString());
  }

  @Test
  void aLocationThatCannotBeListedDoesNotFailTheStart() throws IOException {
    var file = new BackupLocation.Directory(Files.createFile(directory.resolve("file")));

    assertThat(BackupSearch.find(file, new PosixDisk(), LONG)).isEmpty();
  }

  @Test
  void aLocationThatHangsDoesNotBlockTheStart() {
    var released = new Semaphore(0);
    var hanging =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, _, _) -> {
                  released.acquireUninterruptibly();
                  throw new IOException("timed out");
                });
    var location = new BackupLocation.Directory(directory);

    assertThat(BackupSearch.find(location, hanging, Duration.ofMillis(50))).isEmpty();
    released.release();
  }
}
