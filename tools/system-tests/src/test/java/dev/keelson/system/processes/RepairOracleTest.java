package dev.keelson.system.processes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare.CompareResult;
import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import dev.keelson.conformance.store.Txn;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.testing.MissingPrivilege;
import dev.keelson.testing.Release;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A repair is no larger than the fault (ADR 33). Each cluster suffers several faults in a seeded
 * order, while a {@link LocalClient} uses the affected member. Only a lost WAL changes a member ID.
 */
@Tag("full")
@Tag("safety")
class RepairOracleTest {
  private static final Keys KEYS = new Keys(ByteString.copyFromUtf8("old/"));

  /** Larger than a block, so that no other version shares the corrupt one. */
  private static final int VALUE_BYTES = 50_000;

  private static final String SCRUB = "--scrub-interval=1s";

  @TempDir private static Path scratch;
  private static Path failingReads;

  private enum Fault {
    OLD_WAL_RECORD(1),
    PASSING_READ_ERROR(1),
    TABLE_BIT(2),
    /** Also hits indexes, metadata and current versions. */
    BIT_IN_EVERY_TABLE(2),
    TABLE_BIT_WHILE_STOPPED(2),
    LASTING_READ_ERROR(2),
    TABLE_BITS_ON_TWO_MEMBERS(3),
    LOST_LINKED_WAL(3),
    LOST_MOUNTED_WAL(3);

    final int minMembers;

    Fault(int minMembers) {
      this.minMembers = minMembers;
    }
  }

  /** What reads the affected version, unless the scrub is first. */
  private enum Reader {
    SCRUB,
    RANGE,
    TRANSACTION,
    WATCH,
    COMPACTION,
    DEFRAGMENTATION,
    /** Every member evaluates it, so it stops the apply thread. The version is still current. */
    COMPARISON
  }

  /** A version that no client of the test needs, except for a {@link Reader}. */
  private record Version(String name, ByteString value, long revision) {}

  static Stream<Arguments> clusters() {
    var sizes = Tier.choose(List.of(1, 2, 5), List.of(1, 2, 3, 5));
    return Seeds.of(RepairOracleTest.class, 1, 2)
        .boxed()
        .flatMap(seed -> sizes.stream().map(size -> Arguments.of(seed, size)));
  }

  @BeforeAll
  static void compileLibrary() throws IOException, InterruptedException {
    assumeFalse(Programs.isEtcd(), "etcd does not repair itself");
    failingReads = FileDamage.compileFailingReads(scratch);
  }

  @ParameterizedTest(name = "seed {0}, {1} members")
  @MethodSource("clusters")
  void clientsAndMemberIdsSurvive(long seed, int size) {
    var random = new Random(new SplittableRandom(seed).nextLong() + size);
    var faults = new ArrayList<>(List.of(Fault.values()));
    faults.removeIf(fault -> size < fault.minMembers);
    if (!Tier.isExtended()) {
      faults.removeAll(List.of(Fault.LASTING_READ_ERROR, Fault.TABLE_BIT_WHILE_STOPPED));
      faults.removeIf(fault -> size > 2 && fault.minMembers <= 2); // five members are expensive
    }
    Collections.shuffle(faults, random);
    ThrowingConsumer<ProcessCluster> scenario =
        cluster -> {
          var run = new Run(cluster, random);
          run.start();
          for (var fault : faults) {
            run.suffer(fault);
          }
          run.verify();
          if (size <= 2) {
            run.corruptEveryMember();
          }
        };
    Clusters.prepared(size, scenario::accept, SCRUB);
  }

  /** Peers of 0.3.0 send no store, so the repair waits for the upgrade of one. */
  @Test
  void corruptMemberServesAmongOlderPeersUntilOneIsUpgraded() {
    var released = ReleasedProgram.of(Release.of("c178d986"));
    ThrowingConsumer<ProcessCluster> scenario =
        cluster -> new Run(cluster, new Random(1)).corruptDuringUpgrade(released);
    Clusters.prepared(3, scenario::accept, SCRUB);
  }

  private static final class Run {
    private final ProcessCluster cluster;
    private final Random random;
    private final List<Writers.Ack> acks = new ArrayList<>();
    private final Map<MemberProcess, Path> volumes = new HashMap<>();
    private final Map<MemberProcess, Long> ids = new HashMap<>();
    private int names;

    Run(ProcessCluster cluster, Random random) {
      this.cluster = cluster;
      this.random = random;
    }

    void start() {
      cluster.members().forEach(member -> member.become(program("true")));
      cluster.startAll();
      ids.putAll(StoreCheck.memberIds(cluster));
    }

    void suffer(Fault fault) throws IOException {
      var members = new ArrayList<>(cluster.members());
      Collections.shuffle(members, random);
      var victim =
          switch (fault) {
            case LOST_LINKED_WAL -> cluster.member(0);
            case LOST_MOUNTED_WAL -> cluster.member(1);
            default -> random.nextBoolean() ? Clusters.awaitLeader(cluster) : members.getFirst();
          };
      members.remove(victim);
      var reader = List.of(Reader.values()).get(random.nextInt(Reader.values().length));
      System.out.printf("%s on %s, read by %s%n", fault, victim.spec().name(), reader);
      var version = writeVersion(reader == Reader.COMPARISON);
      long pid = victim.pid();
      long term = termOf(victim);
      try (var client = new LocalClient(victim.endpoint(), "client-" + names++)) {
        client.awaitProgress();
        strike(fault, victim, members.stream().findFirst().orElse(victim), version, reader);
        client.awaitProgress();
        // After a failed merge, a member may restart within its process.
        if (victim.pid() == pid && reader != Reader.DEFRAGMENTATION) {
          // A member sheds its clients while its apply thread waits for the repair.
          String expected = "fallen behind" + (termOf(victim) == term ? "" : "|leader|timed out");
          assertThat(client.streamErrors())
              .allSatisfy(error -> assertThat(error.toString()).containsPattern(expected));
        }
        acks.addAll(client.acks());
      }
      assertThat(StoreCheck.memberIds(cluster)).isEqualTo(ids);
    }

    private void strike(
        Fault fault, MemberProcess victim, MemberProcess second, Version version, Reader reader)
        throws IOException {
      flush(victim);
      long repairs = repairs(victim, "store");
      switch (fault) {
        case OLD_WAL_RECORD -> {
          long before = repairs(victim, "wal");
          flip(files(volumes.getOrDefault(victim, wal(victim)), ".wal"), version);
          awaitRepair(victim, "wal", before);
          assertThat(repairs(victim, "store")).isEqualTo(repairs);
        }
        case PASSING_READ_ERROR -> {
          int from = victim.logText().length();
          setTimes(tables(victim), FileDamage.UNREADABLE);
          var read = CompletableFuture.runAsync(() -> read(victim, version, reader));
          awaitLog(victim, from, "failed to read stored data");
          setTimes(tables(victim), FileTime.from(Instant.EPOCH));
          awaitLog(victim, from, "has passed verification");
          read.join();
          victim.awaitServing();
          assertThat(repairs(victim, "store")).isEqualTo(repairs);
        }
        case LASTING_READ_ERROR -> {
          setTimes(tables(victim), FileDamage.UNREADABLE);
          awaitRepair(victim, "store", repairs);
        }
        case TABLE_BIT -> {
          flip(tables(victim), version);
          read(victim, version, reader);
          awaitRepair(victim, "store", repairs);
        }
        case BIT_IN_EVERY_TABLE -> {
          var bits = new Random(random.nextLong());
          for (Path table : tables(victim)) {
            FileDamage.BIT.apply(table, bits);
          }
          read(victim, version, reader);
          awaitRepair(victim, "store", repairs);
        }
        case TABLE_BIT_WHILE_STOPPED -> {
          victim.stop();
          flip(tables(victim), version);
          cluster.startAll();
          read(victim, version, reader);
          awaitRepair(victim, "store", 0);
        }
        case TABLE_BITS_ON_TWO_MEMBERS -> {
          flush(second);
          long ofSecond = repairs(second, "store");
          flip(tables(victim), version);
          flip(tables(second), version);
          read(victim, version, reader);
          awaitRepair(victim, "store", repairs);
          awaitRepair(second, "store", ofSecond);
        }
        case LOST_LINKED_WAL, LOST_MOUNTED_WAL -> loseWal(victim, fault == Fault.LOST_MOUNTED_WAL);
      }
    }

    /** The WAL stays on a volume of its own for the remaining faults. */
    private void loseWal(MemberProcess victim, boolean isMounted) throws IOException {
      victim.kill();
      Path volume = Files.move(wal(victim), Path.of(victim.spec().dataDir() + "-volume"));
      volumes.put(victim, volume);
      if (isMounted) {
        String mount =
            "mount --bind '%s' '%s'".formatted(volume, Files.createDirectory(wal(victim)));
        victim.become(inMountNamespace(program(mount)));
      } else {
        Files.createSymbolicLink(wal(victim), volume);
      }
      for (Path segment : files(volume, ".wal")) {
        Files.delete(segment);
      }
      cluster.startAll();
      try (var store = Store.connect(victim.endpoint())) {
        await()
            .atMost(Clusters.PATIENCE)
            .until(() -> !Clusters.answered(store::status).getIsLearner());
        long id = Clusters.answered(store::status).getHeader().getMemberId();
        assertThat(ids.put(victim, id)).isNotEqualTo(id);
      }
      assertThat(files(volume, ".wal")).as("the WAL on its volume").isNotEmpty();
      assertThat(files(victim.spec().dataDir(), ".wal")).as("a WAL on the data disk").isEmpty();
    }

    void verify() {
      cluster.endpoints().forEach(endpoint -> StoreCheck.everyAckIsThere(endpoint, acks));
      StoreCheck.hashesAgree(cluster);
    }

    /** Without an intact peer, only the reads of the corrupt block fail, also after a restart. */
    void corruptEveryMember() throws IOException {
      var member = cluster.member(0);
      var version = writeVersion(false);
      cluster.members().forEach(RepairOracleTest::flush);
      try (var client = new LocalClient(member.endpoint(), "last")) {
        int from = member.logText().length();
        // A paused member cannot send its store while that is still intact.
        cluster.members().forEach(MemberProcess::pause);
        for (var each : cluster.members()) {
          flip(tables(each), version);
        }
        cluster.members().forEach(MemberProcess::resume);
        read(member, version, random.nextBoolean() ? Reader.SCRUB : Reader.DEFRAGMENTATION);
        awaitLog(member, from, "cannot be repaired yet");
        client.awaitProgress();
        member.stop();
        cluster.startAll();
        client.awaitProgress();
        acks.addAll(client.acks());
      }
      try (var store = Store.connect(member.endpoint())) {
        assertThatThrownBy(() -> store.range(rangeOf(version)))
            .hasMessageStartingWith("UNAVAILABLE");
        if (cluster.members().size() == 1) {
          assertThatThrownBy(() -> readAndWrite(store, version))
              .hasMessageStartingWith("UNAVAILABLE");
        }
      }
      StoreCheck.everyAckIsThere(member.endpoint(), acks);
      assertThat(StoreCheck.memberIds(cluster)).isEqualTo(ids);
    }

    void corruptDuringUpgrade(Program released) throws IOException {
      var victim = cluster.member(0);
      var peer = cluster.member(1);
      peer.become(released);
      cluster.member(2).become(released);
      cluster.startAll();
      ids.putAll(StoreCheck.memberIds(cluster));
      var version = writeVersion(false);
      flush(victim);
      try (var client = new LocalClient(victim.endpoint(), "upgrade")) {
        flip(tables(victim), version);
        awaitLog(victim, 0, "no other member offers a store");
        client.awaitProgress();
        victim.stop();
        cluster.startAll();
        peer.stop(); // the majority now includes the corrupt member
        client.awaitProgress();
        peer.become(Programs.underTest());
        cluster.startAll();
        awaitRepair(victim, "store", 0);
        client.awaitProgress();
        acks.addAll(client.acks());
      }
      assertThat(StoreCheck.memberIds(cluster)).isEqualTo(ids);

      // A member that cannot open its store has to rejoin.
      peer.stop();
      peer.become(released);
      cluster.startAll();
      victim.stop();
      for (Path table : tables(victim)) {
        Files.delete(table);
      }
      cluster.startAll();
      assertThat(StoreCheck.memberIds(cluster).get(victim)).isNotEqualTo(ids.get(victim));
      verify();
    }

    /** The versions before and after it keep other data out of its block. */
    private Version writeVersion(boolean isCurrent) {
      String name = "key-" + names++;
      var versions = new ArrayList<Version>();
      try (var store = Store.connect(cluster.member(0).endpoint())) {
        for (int i = 0; i < 3; i++) {
          var bytes = new byte[VALUE_BYTES];
          random.nextBytes(bytes);
          var put =
              KEYS.put(isCurrent && i == 2 ? name + "-next" : name, "")
                  .setValue(ByteString.copyFrom(bytes));
          long revision = Clusters.answered(() -> store.put(put)).getHeader().getRevision();
          versions.add(new Version(name, put.getValue(), revision));
        }
      }
      return versions.get(1);
    }

    /** Flips a bit of the value in each of the files that has it. */
    private void flip(List<Path> files, Version version) throws IOException {
      int offset = random.nextInt(VALUE_BYTES - 16);
      String part = version.value().substring(offset, offset + 16).toString(ISO_8859_1);
      var flipped = new byte[] {(byte) (version.value().byteAt(offset) ^ (1 << random.nextInt(8)))};
      boolean found = false;
      for (Path file : files) {
        int at = Files.readString(file, ISO_8859_1).indexOf(part);
        if (at >= 0) {
          found = true;
          try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(flipped), at);
          }
        }
      }
      assertThat(found).as("the value is in one of %s", files).isTrue();
    }
  }

  /** Retries after UNAVAILABLE until the member returns the value, which must be the right one. */
  private static void read(MemberProcess member, Version version, Reader reader) {
    try (var store = Store.connect(member.endpoint())) {
      switch (reader) {
        case SCRUB -> {}
        case RANGE -> expect(version, () -> store.range(rangeOf(version)).getKvs(0));
        case TRANSACTION -> expect(version, () -> readAndWrite(store, version));
        case WATCH -> expect(version, () -> watch(store, version));
        case COMPARISON -> {
          var compare =
              KEYS.value(version.name(), CompareResult.EQUAL, "").toBuilder()
                  .setValue(version.value());
          var txn = new Txn().when(compare.build()).then(Txn.op(KEYS.put("other", "")));
          assertThat(Clusters.answered(() -> store.txn(txn)).getSucceeded()).isTrue();
        }
        case COMPACTION -> compact(store, version.revision() + 1);
        case DEFRAGMENTATION -> tryToDefragment(store);
      }
    }
  }

  private static void expect(Version version, Callable<KeyValue> read) {
    assertThat(Clusters.answered(read).getValue()).isEqualTo(version.value());
  }

  /** The member reads this on its apply thread. */
  private static KeyValue readAndWrite(Store store, Version version) {
    return store
        .txn(Txn.op(rangeOf(version)), Txn.op(KEYS.put("other", "")))
        .getResponses(0)
        .getResponseRange()
        .getKvs(0);
  }

  private static void compact(Store store, long revision) {
    try {
      var _ = Clusters.answered(() -> store.compact(revision));
    } catch (StatusRuntimeException e) { // an earlier attempt has succeeded
      assertThat(e).hasMessageContaining("has been compacted");
    }
  }

  private static KeyValue watch(Store store, Version version) {
    try (var stream = store.watch()) {
      long id =
          stream
              .create(KEYS.watch(version.name()).setStartRevision(version.revision()))
              .getWatchId();
      return stream.nextEvents(id).getEvents(0).getKv();
    }
  }

  private static RangeRequest.Builder rangeOf(Version version) {
    return KEYS.get(version.name()).setRevision(version.revision());
  }

  /** Moves all writes so far into table files that no cache holds. */
  static void flush(MemberProcess member) {
    try (var store = Store.connect(member.endpoint())) {
      var _ = Clusters.answered(store::revision);
      await().atMost(Clusters.PATIENCE).until(() -> tryToDefragment(store));
    }
  }

  private static boolean tryToDefragment(Store store) {
    try {
      var _ = store.maintenance().defragment(DefragmentRequest.getDefaultInstance());
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  private static void setTimes(List<Path> files, FileTime time) {
    // A merge may have deleted a file.
    files.forEach(file -> file.toFile().setLastModified(time.toMillis()));
  }

  private static long termOf(MemberProcess member) {
    try (var store = Store.connect(member.endpoint())) {
      return Clusters.answered(store::status).getRaftTerm();
    }
  }

  private static long repairs(MemberProcess member, String part) throws IOException {
    return ClientMemoryTest.metric(member, "keelson_disk_repairs_total{part=\"" + part + "\"}");
  }

  private static void awaitRepair(MemberProcess member, String part, long before) {
    await()
        .atMost(Clusters.PATIENCE.plus(FileDamage.LASTING))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptions()
        .until(() -> repairs(member, part) > before);
  }

  private static void awaitLog(MemberProcess member, int from, String text) {
    await().atMost(Clusters.PATIENCE).until(() -> member.logText().indexOf(text, from) >= 0);
  }

  private static Program.Keelson program(String setup) {
    return Programs.after(setup + "; export LD_PRELOAD=" + failingReads);
  }

  private static Program inMountNamespace(Program.Keelson program) {
    var unshare = List.of("unshare", "--map-root-user", "--mount");
    var probe = Stream.concat(unshare.stream(), Stream.of("true")).toList();
    try (var process = new TestProcess(probe, Map.of(), scratch.resolve("unshare.log"))) {
      process.start();
      MissingPrivilege.skipUnless(process.awaitExit() == 0, "needs a mount namespace");
    }
    return new Program.Keelson(Stream.concat(unshare.stream(), program.java().stream()).toList());
  }

  static Path wal(MemberProcess member) {
    return member.spec().dataDir().resolve("member/wal");
  }

  static List<Path> tables(MemberProcess member) throws IOException {
    return files(member.spec().dataDir().resolve("member/state"), ".sst");
  }

  /** Does not follow links. */
  static List<Path> files(Path directory, String suffix) throws IOException {
    try (var files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }
}
