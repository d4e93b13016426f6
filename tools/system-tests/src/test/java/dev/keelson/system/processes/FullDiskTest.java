package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.ctl.Run;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The disk of one of three members fills up. Slowly, and the member stands aside until there is
 * room again; at once, and it stops and logs why. The others go on, and no write is lost.
 */
@Tag("full")
@Tag("safety")
class FullDiskTest {
  /** A quarter of it is the member's reserve. */
  private static final String SIZE = "256m";

  private static final int BELOW_THE_RESERVE = 48 << 20;

  @Test
  void aMemberOnAFullDiskComesBackWithRoom() {
    Assumptions.assumeFalse(Programs.isEtcd(), "an etcd has no reserve");
    Clusters.prepared(
        3,
        cluster -> {
          MemberProcess cramped = cluster.member(2);
          Path disk = cramped.spec().dataDir();
          External.needsMount(mount(disk));
          try {
            fillAndRecover(cluster, cramped, disk);
          } finally {
            cramped.close();
            assertThat(run("umount", disk.toString())).as("%s is unmounted", disk).isTrue();
          }
        },
        "--wal-segment-bytes=1048576",
        "--quota-backend-bytes=-1");
  }

  private static void fillAndRecover(ProcessCluster cluster, MemberProcess cramped, Path disk) {
    cluster.startAll();
    var few = Writers.start(cluster.endpoints(), 2, "few");
    try (few) {
      fill(disk, BELOW_THE_RESERVE);
      awaitLog(cramped, "replication suspended");
      few.awaitMore(100);
      empty(disk);
      awaitLog(cramped, "replication resumed on this member");
      cramped.awaitServing();
    }
    var many = Writers.start(cluster.endpoints(), 8, "many", 16 * 1024);
    try (many) {
      // On a busy machine, a running member would suspend replication before the disk is full.
      cramped.pause();
      fill(disk, 0);
      cramped.resume();
      await().atMost(Clusters.PATIENCE).until(() -> !cramped.isAlive());
      assertThat(cramped.awaitExit()).isNotZero();
      assertThat(cramped.logText()).containsIgnoringCase("no space left on device");
      assertThat(cramped.logText().lines().toList().getLast())
          .contains("is full", "No data is lost", "start the member again");
      many.awaitMore(100);
      empty(disk);
      fill(disk, BELOW_THE_RESERVE);
      assertThat(Run.of(List.of("doctor", disk.toString()), "", Map.of()).said())
          .containsPattern("warning .* nearly full: \\d+ MiB are free, .* reserve is 64 MiB");
      empty(disk);
      cramped.start();
      cramped.awaitServing();
    }
    StoreCheck.everyAckIsThere(
        cramped.endpoint(), Stream.concat(few.acks().stream(), many.acks().stream()).toList());
    StoreCheck.hashesAgree(cluster);
  }

  private static void awaitLog(MemberProcess member, String line) {
    await().atMost(Clusters.PATIENCE).until(() -> member.logText().contains(line));
  }

  /** The member writes meanwhile: it may have taken the last of the room first. */
  private static void fill(Path disk, long leftBytes) {
    try (var file = Files.newOutputStream(ballast(disk))) {
      byte[] block = new byte[1 << 20];
      while (Files.getFileStore(disk).getUsableSpace() > leftBytes) {
        file.write(block);
      }
    } catch (IOException full) {
      assertThat(full).hasMessageContaining("No space left on device");
    }
  }

  private static void empty(Path disk) {
    try {
      Files.delete(ballast(disk));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path ballast(Path disk) {
    return disk.resolve("ballast");
  }

  private static boolean mount(Path disk) {
    try {
      Files.createDirectories(disk);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return run("mount", "-t", "tmpfs", "-o", "size=" + SIZE, "keelson-test", disk.toString());
  }

  private static boolean run(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      return process.waitFor(60, TimeUnit.SECONDS) && process.exitValue() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
