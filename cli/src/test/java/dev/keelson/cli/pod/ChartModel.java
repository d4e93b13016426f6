package dev.keelson.cli.pod;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.backup.SavedTimeline;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Helm, Kubernetes and an operator around the chart's real decisions. A cluster serves while a
 * majority of its voters runs. Settings reach each pod late, and the rolling update is Kubernetes'.
 */
final class ChartModel {
  private static final Pods PODS = new Pods("http://store-{}.store-headless:2380");
  private static final String LOCATION = "s3://bucket/store";
  private static final List<String> SELECTIONS =
      List.of("", "", "source=s3://bucket/other", "restore-flag=--revision=2");

  /** The values of one revision. {@code meantFor} is the generation that the selection was for. */
  private record Values(
      int replicas, int generation, String selection, int meantFor, boolean confirm, int template) {
    Values with(int newReplicas, int newTemplate) {
      return new Values(newReplicas, generation, selection, meantFor, confirm, newTemplate);
    }
  }

  private static final class Pod {
    Cluster data = Cluster.NONE;
    long memberId;
    int promised = Pods.NONE;
    int emptyAt = Integer.MAX_VALUE;
    String installation = "";
    List<String> cancelled = List.of();
    boolean isUp;
    boolean isRunning;
    boolean isReady;
    int template = -1;
    PodSettings settings = PodPlanTest.settings(0);
    PodState published = new PodState.Unknown();
    @Nullable Staged staged;
  }

  private record Staged(PodSettings settings, Optional<OwnBackups.Source> source) {}

  private final SplittableRandom random;
  private final boolean hasBackups;
  private final boolean hasLookup;

  /** Whether the operator sets initialClusterState to existing once a cluster exists. */
  private final boolean setsExisting;

  private final Pod[] pods = new Pod[5];
  private final Map<Cluster, MemberTable> tables = new HashMap<>();
  private final List<SavedTimeline> timelines = new ArrayList<>();
  private final List<Values> revisions = new ArrayList<>();
  private final Set<Integer> restored = new HashSet<>();
  final List<String> trace = new ArrayList<>();
  final Set<String> covered = new TreeSet<>();
  private Cluster newest = Cluster.NONE;
  private String installation = "";
  private boolean isReadable = true;
  private long lastId;
  private @Nullable Values lastRestored;

  /** The documented limit: neither an installation ID, the backups nor pod 0 exposed old data. */
  private boolean hasStartedFormerData;

  /** Whether a rollback, rather than an upgrade, has put the current restore values in place. */
  private boolean isRequestedByRollback;

  ChartModel(long seed) {
    random = new SplittableRandom(seed);
    setsExisting = seed % 2 == 0;
    hasBackups = random.nextInt(3) > 0;
    hasLookup = random.nextInt(3) > 0;
    Arrays.setAll(pods, _ -> new Pod());
    if (random.nextInt(4) == 0) {
      startFromReleasedInstallation();
    }
  }

  /** Fixed IDs, no installation ID, and backups in one folder for each generation. */
  private void startFromReleasedInstallation() {
    int generation = random.nextInt(3);
    for (int i = 0; hasBackups && i <= generation; i++) {
      timelines.add(
          new SavedTimeline(
              "old" + i, Optional.empty(), 0, i == 0 ? "" : "restore-" + i, "", false));
    }
    newest = new Cluster(PODS.fixedId(generation), generation);
    var table = new MemberTable(newest.id(), List.of());
    for (int i = 0; i < 3; i++) {
      var member = member(i).published("pod", List.of()).asVoter();
      table = table.with(member);
      pods[i].data = newest;
      pods[i].memberId = member.id();
    }
    tables.put(newest, table);
    revisions.add(new Values(3, generation, "", 0, false, 0));
  }

  void run(int actions) {
    for (int i = 0; i < actions; i++) {
      operate();
      for (int left = random.nextInt(3) == 0 ? random.nextInt(12) : 90; left > 0; left--) {
        tick(random.nextInt(pods.length));
      }
    }
    if (hasBackups && !timelines.isEmpty()) {
      recover();
    }
  }

  /** Whatever has happened, the backups bring a cluster back. */
  private void recover() {
    isReadable = true;
    uninstall();
    String timeline = "restore-flag=--history=" + timelines.getLast().id();
    install(new Values(3, 900, timeline, 900, true, 0));
    for (int i = 0; i < 600; i++) {
      tick(random.nextInt(3));
    }
    assertThat(serving().generation()).as("the generation that serves").isEqualTo(900);
  }

  private void operate() {
    int size = List.of(1, 3, 3, 5).get(random.nextInt(4));
    String selection = SELECTIONS.get(random.nextInt(SELECTIONS.size()));
    if (revisions.isEmpty()) {
      int generation = random.nextInt(3) > 0 ? 0 : 1 + random.nextInt(3);
      install(new Values(size, generation, generation == 0 ? "" : selection, generation, false, 0));
      return;
    }
    var now = revisions.getLast();
    int next = Math.max(now.generation, newest.generation()) + 1;
    int template = now.template + random.nextInt(2);
    switch (random.nextInt(13)) {
      case 0, 1 -> change(now.with(size, now.template), false);
      case 2 -> change(now.with(now.replicas, template), false);
      case 3, 4 -> {
        int replicas = random.nextInt(3) == 0 ? size : now.replicas;
        change(new Values(replicas, next, selection, next, random.nextBoolean(), template), false);
      }
      case 5 -> {
        // An earlier selection is kept by mistake, sometimes next to a new value.
        int raised = now.generation + 1;
        boolean adds = now.selection.equals(SELECTIONS.get(2)) && random.nextBoolean();
        String kept = now.selection + (adds ? "\n" + SELECTIONS.get(3) : "");
        change(new Values(now.replicas, raised, kept, 0, false, template), false);
      }
      case 6 -> change(new Values(now.replicas, 0, "", 0, false, now.template), false);
      case 7 -> change(revisions.get(Math.max(0, revisions.size() - 2 - random.nextInt(2))), true);
      case 8 -> lose(random.nextInt(now.replicas));
      case 9 -> IntStream.range(0, now.replicas).forEach(this::lose);
      case 10 -> {
        uninstall();
        if (random.nextBoolean()) {
          lose(0);
        }
      }
      case 11 -> {
        isReadable = random.nextInt(3) > 0;
        trace.add("location readable: " + isReadable);
      }
      default -> stop(random.nextInt(now.replicas));
    }
  }

  private void install(Values values) {
    trace.add("install " + values);
    installation = hasLookup ? "installation" + ++lastId : "";
    isRequestedByRollback = false;
    restored.clear();
    revisions.add(values);
  }

  private void uninstall() {
    trace.add("uninstall");
    revisions.clear();
    IntStream.range(0, pods.length).forEach(this::delete);
  }

  private void lose(int ordinal) {
    // Without its data and its backups, a completed restore runs again.
    isRequestedByRollback &= hasBackups;
    trace.add("lose volume " + ordinal);
    pods[ordinal] = new Pod();
  }

  private void delete(int ordinal) {
    stop(ordinal);
    pods[ordinal].template = -1;
  }

  private void stop(int ordinal) {
    var pod = pods[ordinal];
    pod.isUp = false;
    pod.isRunning = false;
    pod.isReady = false;
    pod.staged = null;
    pod.published = new PodState.Unknown();
  }

  private PodSettings settings(Values values, boolean isRollback) {
    var lines = new ArrayList<>(values.selection.lines().toList());
    lines.add("replicas=" + values.replicas);
    lines.add("confirm=" + (values.confirm ? values.generation : 0));
    lines.add("installation=" + installation);
    lines.add("template=" + values.template);
    lines.add("rollback=" + isRollback);
    lines.add("bootstrap=" + !(setsExisting && newest.exists()));
    return PodPlanTest.settings(values.generation, lines.toArray(String[]::new));
  }

  private PodSettings applied() {
    return settings(revisions.getLast(), false);
  }

  private void change(Values values, boolean isRollback) {
    trace.add((isRollback ? "rollback " : "upgrade ") + values);
    try {
      hook(new RestoreGate(settings(values, isRollback), applied()));
    } catch (IOException e) {
      refused(e);
      return;
    }
    if (!applied().requestsSameRestore(settings(values, isRollback))) {
      isRequestedByRollback = isRollback;
    }
    revisions.add(values);
    IntStream.range(values.replicas, pods.length).forEach(this::delete);
  }

  /** The steps of {@code reconcile before}. */
  private void hook(RestoreGate gate) throws IOException {
    var wanted = gate.wanted();
    var serving = serving();
    var current = serving.exists() ? serving : pods[0].published.cluster();
    boolean startsRestore = gate.startsRestore(gate.isRollback() ? anyCluster(current) : current);
    if (startsRestore && current.exists()) {
      var _ = backups().source(wanted, current);
    }
    var states = Arrays.stream(pods, 0, applied().replicas()).map(pod -> pod.published).toList();
    if (gate.withdrawsRestore()
        && wanted.replicas() < applied().replicas()
        && gate.mayShrinkAfterCancelling(states)) {
      covered.add("shrunk while stopped");
    } else {
      resize(serving, gate.replicas(startsRestore));
    }
    if (!gate.withdrawsRestore()) {
      return;
    }
    var first = pods[0];
    if (current.generation() >= gate.applied().generation()) {
      gate.requireAcceptable(
          current, IntStream.range(0, applied().replicas()).noneMatch(i -> joins(i, serving)));
    } else if (first.published instanceof PodState.Waiting || serving.exists()) {
      if (first.isRunning || !first.settings.request().equals(gate.applied().request())) {
        throw new IOException("pod 0 has not received the restore");
      }
      first.cancelled = List.of(gate.applied().request());
      covered.add(first.staged == null ? "cancelled" : "cancelled while restoring");
    } else {
      // The hook waits for longer than settings take to arrive.
      stop(0);
    }
  }

  private Cluster anyCluster(Cluster current) {
    return current.exists()
        ? current
        : IntStream.range(0, applied().replicas())
            .mapToObj(this::state)
            .filter(state -> !PodPlan.isFormer(state))
            .map(PodState::cluster)
            .max(Comparator.comparingInt(Cluster::generation))
            .orElseThrow();
  }

  private boolean joins(int ordinal, Cluster serving) {
    return !serving.exists()
        || memberOf(table(serving), ordinal)
            .filter(table(serving).learners()::contains)
            .isPresent();
  }

  private void resize(Cluster serving, int replicas) throws IOException {
    if (replicas < applied().replicas()
        && !IntStream.range(0, replicas).allMatch(i -> serving.exists() && votes(i, serving))) {
      throw new IOException("refusing to scale");
    }
    for (int i = 0; serving.exists() && i < pods.length; i++) {
      var table = table(serving);
      var member = memberOf(table, i);
      if (i >= replicas && member.isPresent()) {
        tables.put(serving, table.without(member.get().id()));
      } else if (i < replicas && member.isEmpty()) {
        tables.put(serving, table.with(member(i)));
      }
    }
  }

  /** One step of Kubernetes or of a pod. */
  private void tick(int ordinal) {
    if (revisions.isEmpty() || ordinal >= applied().replicas()) {
      return;
    }
    var values = revisions.getLast();
    var pod = pods[ordinal];
    if (pod.template != values.template
        && IntStream.range(ordinal + 1, values.replicas)
            .allMatch(i -> pods[i].template == values.template && isReady(i))) {
      delete(ordinal);
    }
    if (!pod.isUp) {
      pod.template = pod.template < 0 ? values.template : pod.template;
      pod.settings = applied();
      pod.isUp = true;
      return;
    }
    if (random.nextInt(3) == 0) {
      pod.settings = applied();
    }
    try {
      if (pod.isRunning) {
        if (pod.settings.generation() > pod.data.generation()
            || table(pod.data).isRemoved(pod.memberId)) {
          stop(ordinal);
        }
      } else if (pod.staged == null) {
        follow(ordinal, pod);
      } else if (random.nextInt(3) == 0) {
        commit(pod, pod.staged);
      }
    } catch (IOException e) {
      refused(e);
    }
    check();
  }

  private boolean isReady(int ordinal) {
    return pods[ordinal].isRunning ? serves(pods[ordinal].data) : pods[ordinal].isReady;
  }

  private PodPlan plan(int ordinal, Pod pod) {
    var own =
        new PodVolume.Content(
            pod.data, pod.memberId, pod.promised, pod.installation, pod.cancelled);
    return new PodPlan(PODS, ordinal, Integer.toString(pod.template), pod.settings, own);
  }

  /** One round of {@code keelson pod}. */
  private void follow(int ordinal, Pod pod) throws IOException {
    pod.cancelled = pod.cancelled.stream().filter(pod.settings.request()::equals).toList();
    if (plan(ordinal, pod).mustPromise()) {
      pod.promised = pod.settings.generation();
    }
    var plan = plan(ordinal, pod);
    pod.published = plan.state();
    if (!pod.data.exists()) {
      pod.emptyAt = Math.min(pod.emptyAt, pod.settings.generation());
    }
    var step = plan.next(IntStream.range(0, Pods.MAX_PODS).mapToObj(this::state).toList());
    pod.isReady = step instanceof PodPlan.Step.Wait wait && wait.ready();
    switch (step) {
      case PodPlan.Step.Start(var _, boolean unlessSuperseded) -> {
        if (unlessSuperseded) {
          backups().requireNotSuperseded(pod.data);
        }
        hasStartedFormerData |=
            !hasLookup && !hasBackups && !pod.data.equals(newest) && !state(0).cluster().exists();
        start(ordinal, pod);
      }
      case PodPlan.Step.Join(var cluster, var table) -> {
        boolean leaves = pod.data.exists() && !pod.data.equals(cluster);
        assertThat(ordinal == 0 && leaves).as("pod 0 gives up its data").isFalse();
        assertThat(leaves && pod.data.equals(newest) && serves(cluster) && !hasStartedFormerData)
            .as("pod %d gives up the newest data", ordinal)
            .isFalse();
        pod.data = Cluster.NONE;
        if (serves(cluster)) {
          var member = memberOf(table, ordinal).orElseThrow();
          tables.put(cluster, table.with(member.published("pod", List.of()).asVoter()));
          pod.data = cluster;
          pod.memberId = member.id();
          start(ordinal, pod);
        }
      }
      case PodPlan.Step.Create(var replaced) -> {
        var source = Optional.<OwnBackups.Source>empty();
        if (pod.settings.generation() == 0) {
          backups().requireNone();
        } else {
          source = Optional.of(backups().source(pod.settings, replaced));
          backups().requireNewRequest(pod.settings, replaced, pod.emptyAt);
        }
        pod.staged = new Staged(pod.settings, source);
      }
      case PodPlan.Step.Wait _ -> {}
    }
  }

  private void start(int ordinal, Pod pod) {
    trace.add("pod " + ordinal + " starts " + pod.data);
    pod.installation = pod.settings.installation();
    pod.promised = Pods.NONE;
    pod.emptyAt = Integer.MAX_VALUE;
    pod.cancelled = List.of();
    pod.isRunning = true;
    pod.published = new PodState.Unknown();
  }

  private void commit(Pod pod, Staged staged) {
    pod.staged = null;
    if (!plan(0, pod).mayCommit(staged.settings)) {
      covered.add("discarded");
      return;
    }
    int generation = staged.settings.generation();
    trace.add("pod 0 creates generation " + generation + " from " + staged.source);
    if (!hasStartedFormerData) {
      checkCreation(staged);
    }
    newest = new Cluster(PODS.fixedId(0) + (++lastId << 16) + generation, generation);
    var founder = member(0).published("pod", List.of()).asVoter();
    var table = new MemberTable(newest.id(), List.of(founder));
    for (int i = 1; i < staged.settings.replicas(); i++) {
      table = table.with(member(i));
    }
    tables.put(newest, table);
    pod.data = newest;
    pod.memberId = founder.id();
    pod.published = plan(0, pod).state();
    if (hasBackups) {
      var parent = staged.source.flatMap(OwnBackups.Source::timeline);
      timelines.add(new SavedTimeline("new" + lastId, parent, newest.id(), "", "", false));
    }
  }

  private void checkCreation(Staged staged) {
    var values = revisions.getLast();
    if (staged.source.isEmpty()) {
      assertThat(timelines).as("backups next to an empty cluster").isEmpty();
      assertThat(holdsNewest(staged.settings.replicas())).as("data next to an empty one").isFalse();
      return;
    }
    assertThat(applied().requestsSameRestore(staged.settings))
        .as("Helm's record requests this restore")
        .isTrue();
    assertThat(isRequestedByRollback).as("a rollback has started this restore").isFalse();
    if (setsExisting && !hasBackups) {
      assertThat(values).as("the values that created the lost cluster").isNotSameAs(lastRestored);
    }
    lastRestored = values;
    if (hasBackups || holdsNewest(staged.settings.replicas())) {
      assertThat(restored.add(values.generation) || (!hasBackups && isAboveNewest(values)))
          .as("a restore runs once")
          .isTrue();
    }
    if (values.selection.isEmpty()) {
      covered.add("restored own backups");
      assertThat(staged.source.get().timeline()).contains(timelines.getLast().id());
    } else {
      covered.add("restored a selection");
      assertThat(values.meantFor)
          .as("the generation of the selection")
          .isEqualTo(values.generation);
    }
  }

  private boolean isAboveNewest(Values values) {
    return values.generation > newest.generation();
  }

  /** Older data may serve only if nothing is left of the newest cluster. */
  private void check() {
    for (var pod : pods) {
      if (pod.isRunning && !pod.data.equals(newest) && serves(pod.data) && !hasStartedFormerData) {
        assertThat(hasBackups || holdsNewest(applied().replicas()))
            .as("%s serves, but %s is newer", pod.data, newest)
            .isFalse();
        newest = pod.data;
      }
    }
  }

  private boolean holdsNewest(int replicas) {
    return newest.exists() && Arrays.stream(pods, 0, replicas).anyMatch(p -> p.data.equals(newest));
  }

  private OwnBackups backups() throws IOException {
    if (hasBackups && !isReadable) {
      throw new IOException("the location cannot be read");
    }
    return new OwnBackups(PODS, hasBackups ? LOCATION : "", List.copyOf(timelines));
  }

  private void refused(IOException e) {
    String line = "refused: " + e.getMessage();
    if (!trace.getLast().equals(line)) {
      trace.add(line);
    }
  }

  private PodState state(int ordinal) {
    if (ordinal >= pods.length) {
      return new PodState.Unknown();
    }
    var pod = pods[ordinal];
    return pod.isRunning ? new PodState.Running(pod.data, table(pod.data)) : pod.published;
  }

  private Cluster serving() {
    return Arrays.stream(pods)
        .filter(pod -> pod.isRunning && serves(pod.data))
        .map(pod -> pod.data)
        .findFirst()
        .orElse(Cluster.NONE);
  }

  private boolean serves(Cluster cluster) {
    long running = IntStream.range(0, pods.length).filter(i -> votes(i, cluster)).count();
    return 2 * running > table(cluster).voters().size();
  }

  private boolean votes(int ordinal, Cluster cluster) {
    var pod = pods[ordinal];
    return pod.isRunning
        && pod.data.equals(cluster)
        && table(cluster).find(pod.memberId).isPresent();
  }

  private MemberTable table(Cluster cluster) {
    return requireNonNull(tables.get(cluster));
  }

  private Member member(int ordinal) {
    return new Member(++lastId, "", List.of(PODS.peerUrl(ordinal)), List.of(), true);
  }

  private static Optional<Member> memberOf(MemberTable table, int ordinal) {
    var urls = List.of(PODS.peerUrl(ordinal));
    return table.members().stream().filter(member -> member.peerUrls().equals(urls)).findFirst();
  }
}
