package dev.keelson.system.processes;

import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.Program;

/**
 * The program that the tests run: Keelson, or with {@code -Dkeelson.chaos.program=etcd} the
 * installed etcd, which shows that a test demands nothing that etcd does not do.
 */
final class Programs {
  private Programs() {}

  static Program underTest() {
    return isEtcd() ? Program.Etcd.debian() : Members.ofThisBuild();
  }

  static boolean isEtcd() {
    return "etcd".equals(System.getProperty("keelson.chaos.program"));
  }
}
