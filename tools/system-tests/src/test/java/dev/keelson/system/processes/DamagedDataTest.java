package dev.keelson.system.processes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MemberRemoveRequest;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.ProcessCluster;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A member refuses foreign data, and corrupt data that it cannot repair, with a clear message. It
 * destroys neither.
 */
@Tag("full")
@Tag("safety")
class DamagedDataTest {
  private static final Keys KEYS = new Keys(ByteString.copyFromUtf8("kept/"));
  private static final Duration ENDS_WITHIN = Clusters.PATIENCE;

  /** Offset of the version in a segment's header, after eight bytes of magic. */
  private static final int VERSION_AT = 8;

  private static final int CHECKSUM_AT = 12;
  private static final int HEADER_BYTES = 128;

  @BeforeEach
  void onlyForKeelson() {
    Assumptions.assumeFalse(Programs.isEtcd(), "these are Keelson's files and messages");
  }

  @Test
  void aSecondProcessOnTheSameDirectoryIsRefused() {
    Clusters.patient(
        1,
        cluster -> {
          MemberProcess first = cluster.member(0);
          put(first, "a", "1");
          MemberSpec spec = first.spec();
          try (var port = ReservedPort.any()) {
            assertRefused(cluster, spec.withClientPort(port.number()), spec.dataDir().toString());
          }
          put(first, "a", "2");
          assertThat(get(first, "a")).isEqualTo("2");
        });
  }

  /** Files beside {@code member/} belong to installers, and stop no start. */
  @Test
  void aDirectoryThatIsNotOursIsLeftAsItIs() {
    Clusters.patient(
        1,
        cluster -> {
          MemberProcess member = cluster.member(0);
          member.stop();
          Path data = cluster.scratch().resolve("somebody-elses");
          Path home = data.resolve("member");
          Path letter = home.resolve("letter.txt");
          write(letter, "do not touch");

          assertRefused(
              cluster,
              member.spec().withDataDir(data),
              home.toString(),
              "is not a Keelson data directory");

          assertThat(filesIn(home)).containsExactly(letter);
        });
  }

  @Test
  void anotherMembersDirectoryIsRefusedAndStaysItsOwn() {
    Clusters.patient(
        3,
        cluster -> {
          put(cluster.member(0), "a", "1");
          cluster.member(1).stop();
          cluster.member(2).stop();
          MemberSpec second = cluster.member(1).spec();

          assertRefused(
              cluster,
              second.withDataDir(cluster.member(2).spec().dataDir()),
              cluster.member(2).spec().dataDir().toString());

          cluster.startAll();
          assertThat(get(cluster.member(2), "a")).isEqualTo("1");
          StoreCheck.hashesAgree(cluster);
        });
  }

  @Test
  @Tag("DK-torn")
  void onlyAForcedStartDiscardsACorruptEndOfTheWal() {
    Clusters.patient(
        1,
        cluster -> {
          MemberProcess member = cluster.member(0);
          put(member, "a", "1");
          put(member, "b", "2".repeat(2_000));
          member.kill();
          Path segment = lastSegment(member);
          // Includes any record of the commit index, which may follow the last put.
          garble(segment, endOfData(segment));
          assertDamaged(cluster, member.spec(), segment.getFileName().toString());

          member.respecify(member.spec().withFlags("--force-new-cluster"));
          cluster.startAll();
          assertThat(get(member, "a")).isEqualTo("1");
        });
  }

  @Test
  void aMemberFileWithAnotherIdIsRefused() {
    Clusters.patient(
        1,
        cluster -> {
          MemberProcess member = cluster.member(0);
          put(member, "a", "1");
          member.stop();
          Path file = member.spec().dataDir().resolve("member/MEMBER");
          String original = read(file);
          List<String> lines = original.lines().toList();
          String stranger =
              String.join("\n", lines.get(0), lines.get(1), "1234abcd", lines.get(3)) + "\n";
          write(file, stranger);

          assertDamaged(cluster, member.spec(), member.spec().dataDir().toString());

          assertThat(read(file)).isEqualTo(stranger);
          write(file, original);
          cluster.startAll();
          assertThat(get(member, "a")).isEqualTo("1");
        });
  }

  @Test
  void aLogOfAnotherVersionIsRefusedAndKept() {
    Clusters.patient(
        1,
        cluster -> {
          MemberProcess member = cluster.member(0);
          put(member, "a", "1");
          member.stop();
          Path segment = lastSegment(member);
          int version = readInt(segment, VERSION_AT);
          writeVersion(segment, version + 1);

          assertRefused(cluster, member.spec(), segment.getFileName().toString(), "version");

          writeVersion(segment, version);
          cluster.startAll();
          assertThat(get(member, "a")).isEqualTo("1");
        });
  }

  @Test
  @Tag("DK-torn")
  void aFlippedBitInTheLogIsRefusedWithItsPlaceAndNothingIsCut() {
    Clusters.patient(
        1,
        cluster -> {
          MemberProcess member = cluster.member(0);
          Path store = member.spec().dataDir().resolve("member/state");
          Path olderStore = cluster.scratch().resolve("older-store");
          member.stop();
          copyTree(store, olderStore);
          cluster.startAll();
          for (int i = 0; i < 20; i++) {
            put(member, "k" + i, "value " + i);
          }
          member.kill();
          // A periodic flush may have stored the record, and the member would then drop it.
          deleteTree(store);
          copyTree(olderStore, store);
          Path segment = lastSegment(member);
          // A flipped bit in the header of a record would be corrected.
          int middle = new String(readBytes(segment), ISO_8859_1).indexOf("value 10");
          int before = readInt(segment, middle);
          writeInt(segment, middle, before ^ 0x0010_0000);

          assertDamaged(cluster, member.spec(), segment.getFileName().toString(), "offset");

          assertThat(readInt(segment, middle)).isEqualTo(before ^ 0x0010_0000);
          writeInt(segment, middle, before);
          cluster.startAll();
          assertThat(get(member, "k19")).isEqualTo("value 19");
        });
  }

  @Test
  void theOnlyMemberStartsDespiteACorruptRecordThatItsStoreContains() {
    Clusters.patient(
        1,
        cluster -> {
          MemberProcess member = cluster.member(0);
          put(member, "a", "1".repeat(20_000));
          put(member, "b", "2");
          member.stop();
          Path segment = lastSegment(member);
          writeInt(segment, endOfData(segment) / 2, -1);

          cluster.startAll();

          assertThat(get(member, "a")).isEqualTo("1".repeat(20_000));
          assertThat(get(member, "b")).isEqualTo("2");
        });
  }

  /**
   * Lost entries need the procedure of docs/operate/change-members.md, "Replace". The other members
   * keep serving, and the new member has every acknowledged write.
   */
  @Test
  void withoutRejoinLostEntriesNeedAnOperatorButACorruptStoreDoesNot() {
    Clusters.patient(
        3,
        cluster -> {
          Clusters.awaitLeader(cluster);
          MemberProcess victim = cluster.member(2);
          var writers = Writers.start(cluster.endpoints(), 4, "repair");
          try (writers) {
            writers.awaitMore(500);
            long id = idOf(cluster, victim);
            victim.kill();
            Path segment = lastSegment(victim);
            garble(segment, endOfData(segment));
            assertDamaged(cluster, victim.spec(), segment.getFileName().toString(), "offset");

            repair(cluster, victim, id);

            writers.awaitMore(200);
            id = idOf(cluster, victim);
            victim.stop();
            cutInHalf(firstTable(victim));
            cluster.startAll();

            assertThat(idOf(cluster, victim)).isEqualTo(id);
            assertThat(victim.logText()).contains("replaced the store with that of a peer");
            writers.awaitMore(200);
          }
          StoreCheck.everyAckIsThere(victim.endpoint(), writers.acks());
          StoreCheck.hashesAgree(cluster);
          assertThat(membersOf(cluster)).hasSize(3);
        },
        "--rejoin=false");
  }

  private static long idOf(ProcessCluster cluster, MemberProcess member) {
    return membersOf(cluster).stream()
        .filter(known -> known.getPeerURLsList().contains(member.spec().peerUrl()))
        .findFirst()
        .orElseThrow()
        .getID();
  }

  private static List<Member> membersOf(ProcessCluster cluster) {
    try (Store store = Store.connect(cluster.member(0).endpoint())) {
      // Linearizable: otherwise a member returns its own, older list.
      var request = MemberListRequest.newBuilder().setLinearizable(true).build();
      return Clusters.answered(() -> store.cluster().memberList(request)).getMembersList();
    }
  }

  /**
   * Removes, wipes and adds the member; each change may have to wait until enough members are
   * connected.
   */
  private static void repair(ProcessCluster cluster, MemberProcess victim, long id) {
    Path data = victim.spec().dataDir();
    try (Store store = Store.connect(cluster.member(0).endpoint())) {
      var gone = MemberRemoveRequest.newBuilder().setID(id).build();
      change(
          () -> store.cluster().memberRemove(gone),
          () -> membersOf(cluster).stream().noneMatch(known -> known.getID() == id));
      deleteTree(data);
      String url = victim.spec().peerUrl();
      var added = MemberAddRequest.newBuilder().addPeerURLs(url).build();
      change(
          () -> store.cluster().memberAdd(added),
          () ->
              membersOf(cluster).stream().anyMatch(known -> known.getPeerURLsList().contains(url)));
    }
    victim.respecify(victim.spec().withFlags("--initial-cluster-state=existing"));
    victim.start();
    victim.awaitServing();
  }

  private static void change(Runnable request, BooleanSupplier isMade) {
    await()
        .atMost(ENDS_WITHIN)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(
            () -> {
              // An earlier attempt that timed out may have taken effect.
              if (!isMade.getAsBoolean()) {
                request.run();
              }
              return isMade.getAsBoolean();
            });
  }

  private static Path firstTable(MemberProcess member) {
    try (Stream<Path> files = Files.walk(member.spec().dataDir().resolve("member/state"))) {
      return files
          .filter(file -> file.toString().endsWith(".sst"))
          .sorted()
          .findFirst()
          .orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void cutInHalf(Path file) {
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(channel.size() / 2);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void copyTree(Path from, Path to) {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void deleteTree(Path directory) {
    try {
      new PosixDisk().deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertRefused(ProcessCluster cluster, MemberSpec spec, String... said) {
    assertRefused(cluster, spec, 1, said);
  }

  private static void assertDamaged(ProcessCluster cluster, MemberSpec spec, String... said) {
    assertRefused(cluster, spec, 72, said);
  }

  /** The member ends by itself, with this exit code and one line that contains these texts. */
  private static void assertRefused(
      ProcessCluster cluster, MemberSpec spec, int exitCode, String... said) {
    Path log = newLog(cluster);
    try (var refused = new MemberProcess(Programs.underTest(), spec, log)) {
      refused.start();
      assertThat(refused.awaitExit()).as(refused.logText()).isEqualTo(exitCode);
      assertThat(refused.logText().lines().filter(line -> line.startsWith("keelson server: ")))
          .as(refused.logText())
          .hasSize(1)
          .allSatisfy(line -> assertThat(line).contains(said));
      assertThat(refused.logText()).doesNotContain("\tat ");
    }
  }

  private static Path newLog(ProcessCluster cluster) {
    try {
      return Files.createTempFile(cluster.scratch(), "refused", ".log");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void put(MemberProcess member, String name, String value) {
    try (Store store = Store.connect(member.endpoint())) {
      var stored = Clusters.answered(() -> store.put(KEYS.put(name, value)));
      assertThat(stored.getHeader().getRevision()).isPositive();
    }
  }

  private static String get(MemberProcess member, String name) {
    try (Store store = Store.connect(member.endpoint())) {
      return Clusters.answered(() -> store.valueOf(KEYS.at(name)));
    }
  }

  private static Path lastSegment(MemberProcess member) {
    List<Path> segments =
        filesIn(member.spec().dataDir().resolve("member/wal")).stream()
            .filter(file -> file.toString().endsWith(".wal"))
            .sorted()
            .toList();
    assertThat(segments).isNotEmpty();
    return segments.getLast();
  }

  private static List<Path> filesIn(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Files::isRegularFile).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The offset after the last byte that is not zero: segments are allocated in advance. */
  private static long endOfData(Path file) {
    return FileDamage.endOf(readBytes(file));
  }

  private static void garble(Path file, long end) {
    for (long at = end - 1_000; at < end; at += Integer.BYTES) {
      writeInt(file, at, -1);
    }
  }

  private static byte[] readBytes(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int readInt(Path file, long offset) {
    var buffer = ByteBuffer.allocate(Integer.BYTES);
    try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
      channel.read(buffer, offset);
      return buffer.getInt(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void writeInt(Path file, long offset, int value) {
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, value), offset);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes the version with a valid checksum, since a wrong one would count as damage. */
  private static void writeVersion(Path segment, int version) {
    writeInt(segment, VERSION_AT, version);
    var checksum = new CRC32C();
    for (int at = 0; at < HEADER_BYTES; at += Integer.BYTES) {
      if (at != CHECKSUM_AT) {
        checksum.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, readInt(segment, at)));
      }
    }
    writeInt(segment, CHECKSUM_AT, (int) checksum.getValue());
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(Path file, String text) {
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
