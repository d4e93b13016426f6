package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that was down for longer than the leader keeps its log. */
@Tag("full")
@Tag("safety")
class LaggingFollowerTest {
  /** Small segments and frequent snapshots: entries are gone from the log within a minute. */
  private static final String[] SHORT_MEMORY = {
    "--snapshot-count=500", "--snapshot-catchup-entries=100"
  };

  /**
   * More than 256 appends can carry for 16 writers, and enough time for the leader to notice that
   * the follower does not answer.
   */
  private static final int MISSED = 8_000;

  @Test
  @Tag("DV-hash")
  void aFollowerThatMissedMoreThanTheLogCatchesUpBySnapshot() {
    catchUpBySnapshot(Programs.underTest());
  }

  @Test
  void snapshotIsSentFromAFileSystemWithoutHardLinks(@TempDir Path scratch) throws Exception {
    Files.writeString(
        scratch.resolve("link.c"),
        "#include <errno.h>\nint link(const char *a, const char *b) { errno = EPERM; return -1; }");
    var compiler = new ProcessBuilder("cc", "-shared", "-fPIC", "-o", "link.so", "link.c");
    assertThat(compiler.directory(scratch.toFile()).start().waitFor()).isZero();

    catchUpBySnapshot(Programs.after("export LD_PRELOAD=" + scratch.resolve("link.so")));
  }

  private static void catchUpBySnapshot(Program program) {
    Clusters.with(
        program,
        3,
        cluster -> {
          MemberProcess late = Clusters.follower(cluster);
          var writers = Writers.start(cluster.endpoints(), 16, "lagging");
          try (writers) {
            writers.awaitAcknowledged(200);
            late.stop();
            writers.awaitMore(MISSED);
            late.start();
            late.awaitServing();
            writers.awaitMore(200);
          }
          StoreCheck.everyAckIsThere(late.endpoint(), writers.acks());
          StoreCheck.hashesAgree(cluster);
          assertThat(late.logText()).containsPattern(installed());

          // The member must be able to start from an installed snapshot.
          late.kill();
          late.start();
          late.awaitServing();
          StoreCheck.everyAckIsThere(late.endpoint(), writers.acks());
          StoreCheck.hashesAgree(cluster);
        },
        shortMemory());
  }

  /** The follower is paused and not stopped, so that its clients' streams stay open. */
  @Test
  @Tag("case-210")
  @Tag("W22")
  void aWatcherOfAFollowerThatMissedMoreThanTheLogIsToldAllOfItOnce() {
    Clusters.with(
        3,
        cluster -> {
          MemberProcess late = Clusters.follower(cluster);
          var others =
              cluster.members().stream()
                  .filter(m -> !m.equals(late))
                  .map(MemberProcess::endpoint)
                  .toList();
          var keys = new Keys(ByteString.copyFromUtf8(Writers.PREFIX));
          try (var store = Store.connect(late.endpoint());
              var watch = store.watch()) {
            long told = watch.create(keys.watchEverything()).getHeader().getRevision();
            var writers = Writers.start(others, 16, "partitioned");
            try (writers) {
              writers.awaitAcknowledged(200);
              late.pause();
              writers.awaitMore(MISSED);
              late.resume();
              writers.awaitMore(200);
            }
            long last = writers.acks().stream().mapToLong(ack -> ack.revision()).max().orElse(0);
            while (told < last) {
              // Each put has a revision of its own, and there are no other writes.
              for (var event : watch.nextEvents(0).getEventsList()) {
                assertThat(event.getKv().getModRevision()).isEqualTo(told + 1);
                told++;
              }
            }
          }
          assertThat(late.logText()).containsPattern(installed());
          StoreCheck.hashesAgree(cluster);
        },
        // A follower that needs over a second to catch up would otherwise end the watch.
        Stream.concat(Stream.of(shortMemory()), Stream.of("--shed-clients=false"))
            .toArray(String[]::new));
  }

  /**
   * More than may be in flight to a follower: the leader must not send entries that are dropped and
   * sent again.
   */
  @Test
  void aFollowerThatMissedLessThanTheLogIsSentItOnce() {
    int count = 3_000;
    int valueBytes = 16 << 10;
    Clusters.with(
        3,
        cluster -> {
          MemberProcess late = Clusters.follower(cluster);
          late.stop();
          MemberProcess leader = Clusters.awaitLeader(cluster);
          var value = ByteString.copyFrom(new byte[valueBytes]);
          try (var store = Store.connect(leader.endpoint())) {
            for (int first = 0; first < count; first += 100) {
              store.putAtOnce(
                  IntStream.range(first, first + 100)
                      .mapToObj(i -> PutRequest.newBuilder().setKey(key(i)).setValue(value))
                      .toList());
            }
          }
          // A busy machine can change the leader at any time.
          var others = cluster.members().stream().filter(one -> !one.equals(late)).toList();
          double before = others.stream().mapToDouble(LaggingFollowerTest::bytesToPeers).sum();

          late.start();
          late.awaitServing();
          StoreCheck.hashesAgree(cluster);

          assertThat(late.logText()).doesNotContainPattern(installed());
          assertThat(others.stream().mapToDouble(LaggingFollowerTest::bytesToPeers).sum() - before)
              .isBetween(1.0 * count * valueBytes, 1.5 * count * valueBytes);
        });
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("missed/" + number);
  }

  /** Sent to both other members, one of which is up to date. */
  private static double bytesToPeers(MemberProcess member) {
    try (var client = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + member.endpoint() + "/metrics"))
              .version(HttpClient.Version.HTTP_1_1)
              .build();
      var metrics = client.send(request, BodyHandlers.ofString()).body();
      return metrics
          .lines()
          .filter(line -> line.startsWith("etcd_network_peer_sent_bytes_total{"))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private static Pattern installed() {
    return Pattern.compile(
        Programs.isEtcd() ? "(?i)applied snapshot" : "installed snapshot index=[0-9]+");
  }

  private static String[] shortMemory() {
    return Programs.isEtcd()
        ? SHORT_MEMORY
        : Stream.concat(Stream.of(SHORT_MEMORY), Stream.of("--wal-segment-bytes=1048576"))
            .toArray(String[]::new);
  }
}
