package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ThreadTimesTest {
  @Test
  void findsTheCompilersOfAJvm() {
    var compilers = ThreadTimes.compilers(ProcessHandle.current());

    assertThat(compilers.stream().mapToLong(ThreadTimes::busyNanos).sum()).isPositive();
    assertThat(ThreadTimes.total(ProcessHandle.current())).isPositive();
  }
}
