package dev.keelson.machine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessLimitsTest {
  private static final long MIB = 1 << 20;

  @TempDir private Path root;

  @BeforeEach
  void aMachineOfFourGib() throws IOException {
    write("proc/meminfo", "MemTotal:        4194304 kB\nMemFree:          100000 kB\n");
  }

  private void write(String file, String text) throws IOException {
    var path = root.resolve(file);
    Files.createDirectories(path.resolveSibling(""));
    Files.writeString(path, text);
  }

  private void expect(long mib, OptionalDouble processors) {
    assertThat(ProcessLimits.under(root))
        .isEqualTo(new ProcessLimits(OptionalLong.of(mib * MIB), processors));
  }

  @Test
  void theMachineItselfIsALimit() {
    expect(4_096, OptionalDouble.empty());
  }

  @Test
  void aServiceIsLimitedByTheGroupsAroundIt() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/keelson.service\n");
    write("sys/fs/cgroup/system.slice/memory.max", (700 * MIB) + "\n");
    write("sys/fs/cgroup/system.slice/keelson.service/memory.max", "max\n");
    write("sys/fs/cgroup/system.slice/keelson.service/cpu.max", "50000 100000\n");

    expect(700, OptionalDouble.of(0.5));
  }

  @Test
  void aContainerSeesItsOwnGroupAlone() throws IOException {
    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/memory.max", (512 * MIB) + "\n");
    write("sys/fs/cgroup/cpu.max", "max 100000\n");

    expect(512, OptionalDouble.empty());
  }

  @Test
  void theFirstVersionOfControlGroupsHasFilesOfItsOwn() throws IOException {
    write("proc/self/cgroup", "5:cpu,cpuacct:/docker/1f\n4:memory:/docker/1f\n1:name=x:/\n0::/\n");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", (600 * MIB) + "\n");
    write("sys/fs/cgroup/memory/docker/1f/memory.limit_in_bytes", "9223372036854771712\n");
    write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "150000\n");
    write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
    write("sys/fs/cgroup/cpu/docker/1f/cpu.cfs_quota_us", "-1\n");
    write("sys/fs/cgroup/cpu/docker/1f/cpu.cfs_period_us", "100000\n");

    expect(600, OptionalDouble.of(1.5));
  }

  @Test
  void nothingIsKnownOnOtherSystems() {
    assertThat(ProcessLimits.under(root.resolve("none")))
        .isEqualTo(new ProcessLimits(OptionalLong.empty(), OptionalDouble.empty()));
  }

  @Test
  void throttlingLimitCountsDownToTheMinimumOfAMember() throws IOException {
    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/memory.high", (700 * MIB) + "\n");
    expect(700, OptionalDouble.empty());
    write("sys/fs/cgroup/memory.high", (100 * MIB) + "\n");
    expect(360, OptionalDouble.empty());
  }
}
