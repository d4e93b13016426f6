package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.chaos.harness.Unsynced;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Damages one file of one member under load. Without an operator or a supervisor, all members must
 * end healthy and equal, with every acknowledged write. A corrupt store changes no member ID. Also
 * runs on etcd; see {@link Programs}.
 */
@Tag("full")
@Tag("safety")
class CorruptionOracleTest {
  /** With this file, failures after the damage are counted there instead of failing the test. */
  private static final String TOTALS = System.getProperty("keelson.totals", "");

  @TempDir private static Path scratch;
  private static Path failingReads;

  /** When the damage happens. */
  private enum Moment {
    RUNNING,
    STOPPED,
    KILLED,
    /** Only the victim and one other member have the last writes, and that one starts last. */
    OTHERS_DOWN,
    /** The victim runs, and another member returns that needs a snapshot. */
    BEFORE_SNAPSHOT,
    /** All members lose their unsynced writes. */
    POWER_LOSS
  }

  private interface Damage {
    /** Returns the file that it has changed. */
    Path apply(MemberProcess victim) throws IOException;
  }

  private record Case(FileDamage damage, Moment moment, Random random) {
    static Case of(long seed) {
      var random = new Random(new SplittableRandom(seed).nextLong());
      var damage = oneOf(List.of(FileDamage.values()), random);
      return new Case(damage, oneOf(List.of(Moment.values()), random), random);
    }

    /** A member waits two minutes for a read error to pass. */
    boolean fitsTier() {
      return damage != FileDamage.READ_ERROR || Tier.isExtended() || Seeds.isPinned();
    }

    boolean runsOnEtcd() {
      return damage != FileDamage.READ_ERROR && moment != Moment.POWER_LOSS;
    }
  }

  /** A comparison gives both stores the same cases, counting up from the first seed. */
  static LongStream seeds() {
    var seeds = Seeds.of(CorruptionOracleTest.class, 1, 20);
    return TOTALS.isEmpty()
        ? seeds.filter(seed -> Case.of(seed).fitsTier())
        : LongStream.iterate(seeds.findFirst().orElseThrow(), seed -> seed + 1)
            .filter(seed -> Case.of(seed).runsOnEtcd())
            .limit(Long.getLong("keelson.cases", 1));
  }

  @BeforeAll
  static void compileLibrary() throws IOException, InterruptedException {
    failingReads = FileDamage.compileFailingReads(scratch);
    assertThat(Unsynced.library(scratch)).contains(scratch.resolve("machine.so"));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void memberReturnsWithEveryWrite(long seed) throws IOException {
    var test = Case.of(seed);
    assumeTrue(!Programs.isEtcd() || test.runsOnEtcd(), "etcd bypasses the C library");
    var applied = new AtomicReference<>("");
    String failure = "";
    try {
      run(
          test.moment,
          test.random.nextBoolean(),
          victim -> {
            Path file = anyFile(victim, test.random);
            test.damage.apply(file, test.random);
            Path name = victim.spec().dataDir().relativize(file);
            applied.set("seed %d: %s of %s, %s".formatted(seed, test.damage, name, test.moment));
            System.out.println(applied);
            return file;
          });
    } catch (AssertionError e) {
      if (TOTALS.isEmpty() || "".equals(applied.get())) {
        throw e;
      }
      failure = String.valueOf(e.getMessage());
      System.out.println(failure);
    }
    if (!TOTALS.isEmpty()) {
      String reason = failure.strip().lines().findFirst().orElse("recovered");
      var lines =
          List.of(
              "1 cases",
              (failure.isEmpty() ? 0 : 1) + " needed an operator",
              (failure.contains("acknowledged puts lost") ? 1 : 0) + " lost writes",
              "1 %s (%.100s)".formatted(applied, reason));
      Files.write(Path.of(TOTALS), lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }

  @Test
  @Tag("DK-torn")
  void corruptLastWriteAfterAPowerLossIsNotTakenForATornOne() {
    run(
        Moment.OTHERS_DOWN,
        false,
        victim -> {
          // The record of the last sync is not synced itself.
          Files.deleteIfExists(victim.spec().dataDir().resolve("member/wal/SYNCED"));
          Path segment =
              filesOf(victim).stream()
                  .filter(file -> file.toString().endsWith(".wal"))
                  .toList()
                  .getLast();
          byte[] content = Files.readAllBytes(segment);
          content[new String(content, StandardCharsets.ISO_8859_1).lastIndexOf("damage")] ^= 1;
          return Files.write(segment, content);
        });
  }

  private static void run(Moment moment, boolean onLeader, Damage damage) {
    var flags = new ArrayList<>(List.of("--snapshot-count=100"));
    if (!Programs.isEtcd() || !External.REFERENCE_ETCD.equals(External.ETCD)) {
      flags.add("--snapshot-catchup-entries=10"); // Debian's etcd 3.4 lacks the flag
    }
    if (!Programs.isEtcd()) {
      flags.addAll(List.of("--scrub-interval=1s", "--scrub-rate-bytes=1GiB"));
    }
    Clusters.prepared(
        3,
        cluster -> {
          var disks = new ArrayList<Unsynced>();
          ThrowingConsumer<MemberProcess> prepare =
              member -> member.become(program(member, moment, disks));
          cluster.members().forEach(prepare);
          cluster.startAll();
          var victim = onLeader ? Clusters.awaitLeader(cluster) : Clusters.follower(cluster);
          var ids = StoreCheck.memberIds(cluster);
          var file = new AtomicReference<Path>();
          var writers = Writers.start(cluster.endpoints(), 1, "damage", 200);
          try (writers) {
            writers.awaitMore(250);
            strike(
                cluster,
                victim,
                moment,
                writers,
                member -> {
                  for (var disk : disks) {
                    disk.lose();
                  }
                  file.set(damage.apply(member));
                });
            writers.awaitMore(20);
          }
          awaitHealthy(cluster, victim);
          cluster
              .endpoints()
              .forEach(endpoint -> StoreCheck.everyAckIsThere(endpoint, writers.acks()));
          StoreCheck.hashesAgree(cluster);
          if (!String.valueOf(file.get()).contains("/member/state/")) {
            ids.remove(victim); // it may have lost entries or its vote
          }
          assertThat(StoreCheck.memberIds(cluster)).containsAllEntriesOf(ids);
        },
        flags.toArray(String[]::new));
  }

  /** For a power loss, adds the record of the member's unsynced writes to {@code disks}. */
  private static Program program(MemberProcess member, Moment moment, List<Unsynced> disks)
      throws IOException {
    if (Programs.isEtcd()) {
      return new Program.Etcd(External.REFERENCE_ETCD);
    }
    var setup = new StringBuilder("export LD_PRELOAD=" + failingReads);
    if (moment == Moment.POWER_LOSS) {
      Path data = Files.createDirectories(member.spec().dataDir());
      disks.add(Unsynced.of(data, Path.of(data + ".unsynced")));
      setup.append(':').append(scratch.resolve("machine.so"));
      disks
          .getLast()
          .variables()
          .forEach((name, value) -> setup.append(" %s='%s'".formatted(name, value)));
    }
    return Programs.after(setup.toString());
  }

  private static void strike(
      ProcessCluster cluster,
      MemberProcess victim,
      Moment moment,
      Writers writers,
      ThrowingConsumer<MemberProcess> damage) {
    var others = cluster.members().stream().filter(member -> !member.equals(victim)).toList();
    switch (moment) {
      case RUNNING, BEFORE_SNAPSHOT -> {
        if (moment == Moment.BEFORE_SNAPSHOT) {
          others.getFirst().kill();
          writers.awaitMore(250);
        }
        // A compaction may delete the chosen file first.
        await().ignoreExceptions().untilAsserted(() -> damage.accept(victim));
        if (moment == Moment.BEFORE_SNAPSHOT) {
          others.getFirst().start();
        }
        writers.awaitMore(150);
        awaitHealthy(cluster, victim);
        victim.stop(); // only a start reads some of the files
        victim.start();
        return;
      }
      case STOPPED -> victim.stop();
      case KILLED -> victim.kill();
      case POWER_LOSS -> cluster.members().forEach(MemberProcess::kill);
      case OTHERS_DOWN -> {
        others.getFirst().kill();
        writers.awaitMore(20);
        victim.kill();
        others.getLast().kill();
      }
    }
    damage.accept(victim);
    if (moment == Moment.POWER_LOSS) {
      // Zeros in the last second's writes look torn (ADR 33), so the victim must not decide.
      others.forEach(MemberProcess::start);
      others.forEach(MemberProcess::awaitServing);
    }
    victim.start();
    if (moment == Moment.OTHERS_DOWN) {
      others.getFirst().start();
      await()
          .atMost(Clusters.PATIENCE)
          .until(
              () ->
                  !victim.isAlive()
                      || victim.logText().contains("waiting to repair")
                      || cluster.leader().isPresent());
      others.getLast().start();
    }
  }

  /** A scrub that begins after the damage shows that none is left. */
  private static void awaitHealthy(ProcessCluster cluster, MemberProcess victim) {
    int from = victim.logText().length();
    await()
        .atMost(Clusters.PATIENCE.plus(FileDamage.LASTING))
        .until(
            () ->
                Programs.isEtcd()
                    || !victim.isAlive()
                    || victim
                            .logText()
                            .substring(from)
                            .split("scrub found no corruption", -1)
                            .length
                        > 2);
    cluster.members().forEach(MemberProcess::awaitServing);
  }

  /** The WAL, the tables and all other files each get a third of the damage. */
  private static Path anyFile(MemberProcess member, Random random) throws IOException {
    String wanted =
        oneOf(List.of(".*\\.wal", ".*(\\.sst|/db)", ".*(?<!\\.wal|\\.sst|/db)"), random);
    var all = filesOf(member);
    var matching = all.stream().filter(file -> file.toString().matches(wanted)).toList();
    return oneOf(matching.isEmpty() ? all : matching, random);
  }

  private static List<Path> filesOf(MemberProcess member) throws IOException {
    try (var files = Files.walk(member.spec().dataDir())) {
      return files
          .filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
          .sorted()
          .toList();
    }
  }

  private static <T> T oneOf(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
