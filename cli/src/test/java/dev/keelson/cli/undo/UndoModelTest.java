package dev.keelson.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.Run;
import dev.keelson.cli.undo.UndoModel.Expected;
import dev.keelson.client.QuotaExceededException;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Undoes random histories on three members, between compactions, leader changes, other writers,
 * lost responses and interruptions, with live leases and mistyped patterns. Tight quotas are tested
 * on one member.
 */
@Tag("full")
@Timeout(600)
@Tag("safety")
class UndoModelTest {
  private static final int UNDOS = 8;
  private static final int MAX_RUNS = 100;

  private static final long NEVER = Long.MAX_VALUE;
  private static final List<Glob> GLOBS =
      List.of(
          new Glob("", ".*"),
          new Glob("**", ".*"),
          new Glob("*/", ".*"),
          new Glob("a/", "a/.*"),
          new Glob("b/", "b/.*"),
          new Glob("*/1", "./1"),
          new Glob("**/2", "./2"),
          new Glob("b/3", "b/3"),
          new Glob("a", "a"));

  /** A pattern below the root, and the keys that it stands for. */
  private record Glob(String text, String regex) {}

  @TempDir private static Path directory;
  private static TestStore three;
  private static TestStore one;

  private final UndoModel model = new UndoModel();
  private final Set<Long> leases = new TreeSet<>();
  private final List<Long> granted = new ArrayList<>();
  private TestStore store;
  private Random random = new Random(0);
  private String root = "";
  private boolean limited;
  private List<Long> lastUndo = List.of();

  @BeforeAll
  static void start() {
    three = startCluster(3);
    one = startCluster(1);
  }

  private static TestStore startCluster(int members) {
    Path backups = directory.resolve("backups" + members);
    var builder =
        EmbeddedCluster.builder().members(members).onDisk(directory.resolve("data" + members));
    var started = new TestStore(builder.flag("backup-dir", backups.toString()), directory);
    started.awaitBackup(backups);
    return started;
  }

  @BeforeEach
  void useThreeMembers() {
    store = three;
  }

  @AfterAll
  static void stop() {
    three.close();
    one.close();
  }

  static LongStream seeds() {
    return Seeds.of(UndoModelTest.class, 1, 10);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void undoYieldsTheModelsStateOrReportsTheConflicts(long seed) {
    undoRandomHistory(seed);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void undoFitsTightQuotasOrWritesNothing(long seed) {
    store = one;
    limited = true;
    undoRandomHistory(seed);
  }

  private void undoRandomHistory(long seed) {
    System.out.println("UndoModelTest seed " + seed);
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    root = "/" + seed + "/";
    observe();
    for (int round = 0; round < UNDOS; round++) {
      boolean undoesUndo = !lastUndo.isEmpty() && random.nextInt(3) == 0;
      for (int i = undoesUndo ? random.nextInt(2) : 4 + random.nextInt(8); i > 0; i--) {
        writeSomething();
      }
      if (random.nextInt(3) == 0) {
        store.compact(random.nextBoolean() ? model.last() : anyRevision());
      }
      if (undoesUndo) {
        revert(lastUndo);
      } else if (random.nextBoolean() && model.last() > model.first()) {
        revert(random.longs(1 + random.nextInt(3), 0, 1).mapToObj(_ -> anyChange()).toList());
      } else if (!model.keysEver().isEmpty()) {
        rewind();
      }
    }
  }

  private Set<String> observe() {
    return model.record(store.range(root));
  }

  private long anyRevision() {
    return random.nextLong(model.first(), model.last() + 1);
  }

  private long anyChange() {
    return Math.max(model.first() + 1, model.last() - random.nextInt(8));
  }

  private String anyKey() {
    return root + "ab".charAt(random.nextInt(2)) + "/" + random.nextInt(6);
  }

  private RequestOp anyPut(String key) {
    long lease = granted.isEmpty() ? 0 : granted.get(random.nextInt(granted.size()));
    boolean leased = random.nextInt(3) == 0 && leases.contains(lease);
    return TestStore.putOf(key, "v".repeat(1 + 5 * random.nextInt(8)), leased ? lease : 0);
  }

  private static RequestOp deleteOf(String key) {
    return TestStore.deleteOf(KeySpan.single(TestStore.bytes(key)));
  }

  private void writeSomething() {
    switch (random.nextInt(9)) {
      case 0 -> store.delete(root + (random.nextBoolean() ? "a/" : ""));
      case 1 -> {
        if (leases.size() < 2) {
          granted.add(store.grant());
          leases.add(granted.getLast());
        } else {
          revokeLease();
        }
      }
      case 2 -> {
        if (!granted.isEmpty() && leases.contains(granted.getLast())) {
          String lock = "%sa/%x".formatted(root, granted.getLast());
          boolean held = model.at(model.last(), lock).isPresent();
          store.write(
              List.of(held ? deleteOf(lock) : TestStore.putOf(lock, "", granted.getLast())));
        }
      }
      default -> {
        var operations = new TreeMap<String, RequestOp>();
        for (int i = random.nextInt(7); i >= 0; i--) {
          String key = anyKey();
          operations.put(key, random.nextInt(5) == 0 ? deleteOf(key) : anyPut(key));
        }
        store.write(List.copyOf(operations.values()));
      }
    }
    observe();
  }

  private void revokeLease() {
    granted.stream()
        .filter(leases::contains)
        .findFirst()
        .ifPresent(
            lease -> {
              store.revoke(lease);
              leases.remove(lease);
            });
  }

  private void revert(List<Long> revisions) {
    String words = String.join(" ", revisions.stream().map(String::valueOf).toList());
    var leased = new UndoModel.Leases(leases, random.nextBoolean());
    new Trial(model.revert(revisions::contains, leased)).run("undo " + words + flag(leased));
  }

  private static String flag(UndoModel.Leases leased) {
    return leased.included() ? " --include-leased" : "";
  }

  private void rewind() {
    long to = anyRevision();
    boolean prune = random.nextInt(3) != 0;
    long keepAfter = random.nextInt(3) == 0 ? random.nextLong(to, model.last() + 1) : NEVER;
    var leased = new UndoModel.Leases(leases, random.nextBoolean());
    List<Glob> globs =
        random.ints(1 + random.nextInt(3), 0, GLOBS.size()).mapToObj(GLOBS::get).toList();
    String command =
        "undo %s --to=%d%s%s%s"
            .formatted(
                String.join(" ", globs.stream().map(glob -> root + glob.text()).toList()),
                to,
                prune ? " --prune" : "",
                keepAfter == NEVER ? "" : " --keep-after=" + keepAfter,
                flag(leased));
    var unmatched =
        globs.stream()
            .filter(glob -> !model.hasMatch(key -> key.matches(root + glob.regex()), to, keepAfter))
            .map(glob -> "'" + root + glob.text() + "'")
            .toList();
    if (!unmatched.isEmpty()) {
      assertRefused(command + " --yes", "no key matches " + String.join(" or ", unmatched) + ",");
      return;
    }
    Predicate<String> matches =
        key -> globs.stream().anyMatch(glob -> key.matches(root + glob.regex()));
    new Trial(model.rewind(matches, to, keepAfter, prune, leased)).run(command);
  }

  private void assertRefused(String command, String reason) {
    Run run = store.undo(command, store.tuning(1 << 20, real -> real));
    assertThat(run.said()).as(command).contains(reason);
    assertThat(run.exitCode()).isOne();
    assertThat(observe()).isEmpty();
  }

  /** One undo, with the runs that resume it. */
  private final class Trial {
    private final Map<String, Expected> plan;
    private final boolean disturbed = random.nextInt(4) != 0;
    private final Set<String> written = new HashSet<>();
    private final Set<String> touched = new HashSet<>();
    private final List<Long> revisions = new ArrayList<>();
    private long lastCreated;
    private boolean lostTrack;
    private boolean resumed;
    private boolean rejectedByQuota;

    Trial(Map<String, Expected> plan) {
      this.plan = plan;
    }

    void run(String undo) {
      String command =
          undo + " --batch-size=" + List.of(1, 2, 3, Batch.MAX_KEYS).get(random.nextInt(4));
      if (!limited) {
        apply(command);
        return;
      }
      boolean bytes = random.nextBoolean();
      long result =
          Math.max(
              model.usageAfter(plan, root + "a/", bytes),
              model.usageAfter(plan, root + "b/", bytes));
      long limit = Math.max(1, result - List.of(0, 0, 0, 1, 4).get(random.nextInt(5)));
      String quota = "quota set %s*/ --%s=%d".formatted(root, bytes ? "bytes" : "keys", limit);
      assertThat(store.run(quota).said()).contains("Quota set");
      Run dry = store.undo(command + " --dry-run", store.tuning(1 << 20, real -> real));
      if (dry.exitCode() == CtlException.FAILED) {
        assertThat(result).as(dry.said()).isGreaterThan(limit);
        assertRefused(command + " --yes", "would exceed a quota");
      } else {
        apply(command);
      }
      assertThat(store.run("quota delete " + root + "*/").exitCode()).isZero();
    }

    private void apply(String command) {
      var tuning =
          store.tuning(
              random.nextBoolean() ? 1_000 : 1 << 20, real -> request -> send(real, request));
      Run run = store.undo(command + " --yes -w json", tuning);
      JsonObject result = TestStore.json(run);
      var planned = new TreeMap<String, String>();
      plan.forEach((key, expected) -> planned.put(key, expected.action()));
      assertThat(actions(result, "plan")).as(command).isEqualTo(planned);
      boolean atomic = result.get("atomic").getAsBoolean();
      for (int runs = 0; result.has("error") && runs < MAX_RUNS; runs++) {
        assertThat(result.get("error").getAsString()).isEqualTo("stopped by the test");
        lostTrack = true;
        interfere(true);
        run = store.undo(result.get("resume_command").getAsString() + " --yes -w json", tuning);
        result = TestStore.json(run);
      }
      assertThat(result.get("status").getAsString()).isEqualTo("done");
      assertThat(!atomic || revisions.size() <= 1).as("atomic").isTrue();
      checkSkipped(run, result);
      if (touched.isEmpty() && !resumed) {
        assertThat(revisionsOf(result)).as(run.said()).isEqualTo(revisions);
      }
      lastUndo = revisions;
    }

    private void checkSkipped(Run run, JsonObject result) {
      var reported = actions(result, "plan");
      reported.values().retainAll(Set.of("conflict", "lease_ended", "live_lease"));
      reported.putAll(actions(result, "skipped_while_writing"));
      var required = new HashSet<String>();
      plan.forEach(
          (key, expected) -> {
            if (!expected.action().equals("keep")
                && !written.contains(key)
                && !model.isNow(key, expected.wanted())) {
              required.add(key);
            }
          });
      var keys = new HashSet<>(reported.keySet());
      assertThat(keys).as(run.said()).containsAll(required);
      // A key that was changed after the undo wrote it is listed if the undo cannot know that.
      keys.removeIf(key -> touched.contains(key) && (lostTrack || model.isNow(key, wanted(key))));
      assertThat(required).as(run.said()).containsAll(keys);
      for (String key : required) {
        var expected = Objects.requireNonNull(plan.get(key));
        boolean leaseEnded =
            expected
                .wanted()
                .filter(e -> e.lease() != 0 && !leases.contains(e.lease()))
                .isPresent();
        assertThat(!expected.writes() || touched.contains(key) || leaseEnded)
            .as("%s was skipped for a reason", key)
            .isTrue();
      }
      assertThat(run.exitCode()).isEqualTo(reported.isEmpty() ? 0 : UndoCommand.SKIPPED);
    }

    private Optional<UndoModel.Entry> wanted(String key) {
      return Optional.ofNullable(plan.get(key)).flatMap(Expected::wanted);
    }

    private TxnResponse send(PlanWriter.Sender real, TxnRequest request) throws CtlException {
      interfere(false);
      failSometimes();
      try {
        TxnResponse response = real.send(request);
        checkWrites();
        interfere(true);
        failSometimes();
        return response;
      } catch (QuotaExceededException e) {
        rejectedByQuota = true;
        throw e;
      } finally {
        checkWrites();
      }
    }

    private void checkWrites() {
      Set<String> keys = observe();
      long earliest = lastCreated;
      for (String key : keys) {
        assertThat(plan).containsKey(key);
        boolean planned = Objects.requireNonNull(plan.get(key)).writes();
        assertThat(planned && model.isNow(key, wanted(key))).as(key).isTrue();
        assertThat(touched).as("newer changes").doesNotContain(key);
        assertThat(written.add(key)).as("first write of " + key).isTrue();
        long created = wanted(key).map(UndoModel.Entry::created).orElse(Long.MAX_VALUE);
        assertThat(rejectedByQuota || created >= earliest).as("order of creation").isTrue();
        lastCreated = Math.max(lastCreated, created);
      }
      if (!keys.isEmpty()) {
        revisions.add(model.last());
      }
    }

    private void failSometimes() throws CtlException {
      int fault = disturbed ? random.nextInt(12) : -1;
      if (fault == 0) {
        resumed = true;
        throw new CtlException(CtlException.FAILED, "stopped by the test");
      }
      if (fault == 1 || fault == 2) {
        lostTrack = true;
        throw TestStore.timeout();
      }
    }

    /** No guard notices a key that is created and deleted just before a transaction. */
    private void interfere(boolean mayLeaveNoTrace) {
      String key = anyKey();
      int kind = disturbed ? random.nextInt(12) : -1;
      if (limited && kind > 0) {
        return; // other writers would change what fits the quota
      }
      if (kind == 0) {
        store.compact(model.last());
      } else if (kind == 1 && mayLeaveNoTrace) {
        store.moveLeader();
      } else if (kind == 2 && touched.isEmpty()) {
        revokeLease();
      } else if (kind > 5 && !touched.contains(key)) {
        store.write(List.of(kind == 6 ? deleteOf(key) : anyPut(key)));
        touched.addAll(observe());
        if (kind > 9 && mayLeaveNoTrace) {
          store.write(List.of(deleteOf(key)));
        }
      }
      touched.addAll(observe());
    }
  }

  private static Map<String, String> actions(JsonObject result, String list) {
    var actions = new TreeMap<String, String>();
    for (JsonElement element : result.getAsJsonArray(list)) {
      var key = element.getAsJsonObject();
      actions.put(key.get("key").getAsString(), key.get("action").getAsString());
    }
    return actions;
  }

  private static List<Long> revisionsOf(JsonObject result) {
    var revisions = new ArrayList<Long>();
    if (result.has("revisions")) {
      for (JsonElement word : result.getAsJsonArray("revisions")) {
        String[] ends = word.getAsString().split("-", 2);
        LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]))
            .forEach(revisions::add);
      }
    }
    return revisions;
  }
}
