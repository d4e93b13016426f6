package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.ForwardingDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.server.MemberTuning;
import dev.keelson.server.bootstrap.StartupCase.Flags;
import dev.keelson.server.bootstrap.StartupCase.Peers;
import dev.keelson.server.datadir.CorruptData;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts with a mounted volume, and with files that cannot be opened or examined. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StartupDiskTest {
  private final StartupCase corrupt = new StartupCase("corrupt MEMBER", Flags.NEW, Peers.KNOW_A);

  @TempDir private Path root;

  @Test
  void rejoinWithAMountedWalSurvivesACrashAfterEachOperation() throws IOException {
    Path wal = root.resolve("data/member/wal");
    var whole = corrupt.createDisk(root, 1);
    var former = StartupCase.files(whole, wal).values();
    long first = whole.operations();
    assertThat(corrupt.outcome(whole, new Mounted(whole, wal), root)).startsWith("starts as new");

    for (long operation = first; operation < whole.operations(); operation++) {
      var disk = corrupt.createDisk(root, 1);
      disk.inject(FaultPlan.at(operation, FaultPlan.Verdict.CRASH_AFTER));
      var _ = catchThrowable(() -> corrupt.outcome(disk, new Mounted(disk, wal), root));
      disk.powerLoss(Survival.TORN);

      assertThat(corrupt.outcome(disk, new Mounted(disk, wal), root))
          .as("crash after operation %d", operation - first)
          .startsWith("starts as new for a")
          .doesNotContain("MOVING");
      assertThat(StartupCase.files(disk, wal.resolve("member.lost")).values())
          .containsExactlyElementsOf(former);
    }
  }

  @Test
  void rejoinNeedsSpaceOnTheVolumeOfTheStore() throws IOException {
    var disk = corrupt.createDisk(root, 1);
    var full =
        new ForwardingDisk(disk) {
          @Override
          public long usableBytes(Path path) throws IOException {
            return path.endsWith("state") ? 1 << 20 : super.usableBytes(path);
          }
        };
    var directory = DataDirectory.of(full, root.resolve("data"), Optional.empty());

    assertThat(
            CorruptData.read(directory, new MemoryEngines(disk), MemberTuning.of(1L << 28).log())
                .freeBytes())
        .isEqualTo(1 << 20);
  }

  /** A service manager does not restart a member after the exit code 72. */
  @Test
  void oneFailedLookupIsNotTakenForAMissingFile() throws IOException {
    var start = new StartupCase("only member", Flags.ALONE, Peers.SILENT);
    var calls = new AtomicInteger();
    var whole = start.createDisk(root, 1);
    String usual =
        start.outcome(whole, new BadInodes(whole, _ -> calls.incrementAndGet() < 0), root);
    assertThat(usual).startsWith("starts");
    int lookups = calls.get();

    for (int failing = 0; failing < lookups; failing++) {
      int chosen = failing;
      calls.set(0);
      var disk = start.createDisk(root, 1);
      var faulty = new BadInodes(disk, _ -> calls.getAndIncrement() == chosen);

      assertThat(start.outcome(disk, faulty, root))
          .as("lookup " + failing)
          .matches(Pattern.quote(usual) + "|exits with 1:.*")
          .doesNotContain("is missing", "is corrupt");
      assertThat(start.outcome(disk, root, () -> {})).isEqualTo(usual);
    }
  }

  @Test
  void segmentThatCannotBeOpenedLeadsToARejoin() throws IOException {
    var start = new StartupCase("member", Flags.NEW, Peers.KNOW_A);
    var disk = start.createDisk(root, 1);
    Path aside = root.resolve("data/member.lost");
    var faulty =
        new BadInodes(disk, path -> path.toString().endsWith(".wal") && !disk.isDirectory(aside));

    assertThat(start.outcome(disk, faulty, root)).startsWith("starts as new for a");
  }

  private static final class Mounted extends ForwardingDisk {
    private final Path mount;

    Mounted(Disk disk, Path mount) {
      super(disk);
      this.mount = mount;
    }

    @Override
    public boolean isLinkOrMount(Path path) {
      return path.equals(mount);
    }
  }

  private static final class BadInodes extends ForwardingDisk {
    private final Predicate<Path> fails;

    BadInodes(Disk disk, Predicate<Path> fails) {
      super(disk);
      this.fails = fails;
    }

    @Override
    public boolean exists(Path path) throws IOException {
      return super.exists(checked(path));
    }

    @Override
    public List<String> list(Path directory) throws IOException {
      return super.list(checked(directory));
    }

    @Override
    public DiskFile open(Path file, Mode mode) throws IOException {
      return super.open(mode == Mode.CREATE ? file : checked(file), mode);
    }

    private Path checked(Path path) throws IOException {
      if (fails.test(path)) {
        throw new ReadException(path, new IOException("Structure needs cleaning"));
      }
      return path;
    }
  }
}
