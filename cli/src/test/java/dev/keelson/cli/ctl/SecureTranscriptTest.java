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

/** Over TLS the commands print what they do without it. */
@Timeout(300)
@Tag("full")
class SecureTranscriptTest {
  @TempDir private static Path scratch;
  private static TestMember member;

  @BeforeAll
  static void startMember() {
    member = TestMember.startSecured(scratch);
  }

  @AfterAll
  static void stopMember() {
    member.close();
  }

  @TestFactory
  Stream<DynamicTest> theyPrintTheSame() throws IOException {
    return new Transcript("etcdctl.txt", Program.ETCDCTL, member).tests();
  }
}
