package dev.keelson.cli.ctl;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Keelson's commands print what etcdctl 3.7.1 does for the same lines, byte for byte. */
@Timeout(300)
@Tag("full")
class TranscriptTest {
  @TempDir private static Path scratch;
  private static TestMember member;

  @BeforeAll
  static void startMember() {
    member = TestMember.start(scratch);
  }

  @AfterAll
  static void stopMember() {
    member.close();
  }

  @TestFactory
  Stream<DynamicTest> commandsPrintWhatEtcdctlDoes() throws IOException {
    return new Transcript("transcript.txt", Program.KEELSON, member).tests();
  }
}
