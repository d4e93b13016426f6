package dev.keelson.chaos.simulated;

import dev.keelson.chaos.harness.Environment;
import dev.keelson.chaos.harness.Links;
import dev.keelson.chaos.harness.Machines;
import dev.keelson.chaos.harness.Scenario;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.workload.DirectCluster;
import dev.keelson.chaos.workload.DirectMember;
import dev.keelson.chaos.workload.Time;
import dev.keelson.raft.Input;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.simulation.Plan;
import dev.keelson.simulation.Planted;
import dev.keelson.simulation.QuietLogs;
import dev.keelson.simulation.Settings;
import dev.keelson.simulation.SimulatedMember;
import dev.keelson.simulation.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * A simulated cluster on virtual time: the same seed gives the same history. The simulator checks
 * the members' internals as well; a broken invariant ends the run.
 */
public final class SimulatedEnvironment implements Environment, DirectCluster {
  private static final long FOR_EVER_NANOS = 1_000_000_000_000_000_000L;
  private static final Duration LOOK = Duration.ofMillis(20);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Settings.Sizes SIZES =
      new Settings.Sizes(1 << 20, 64 << 10, 1L << 20, 500, 5_000, 64, 1_000, 1_000, 1_000);

  /**
   * A slow network and a slow disk, 10 ms between members and 40 ms for a sync: a run costs by its
   * number of calls, not by their duration.
   */
  private static final Settings.Speeds SPEEDS =
      new Settings.Speeds(10_000_000, 40_000_000, 100_000, 0, 0);

  /** The simulator's own clients are off: only those of the scenario run. */
  private static final Settings.Load NONE =
      new Settings.Load(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  private static final Map<FaultKind, String> LACKS =
      Map.of(
          FaultKind.NARROW_LINKS,
          "simulated links have unlimited bandwidth",
          FaultKind.LOSE_DISK,
          "the simulator covers this fault in its own scenarios",
          FaultKind.LOSE_QUORUM,
          "the simulator covers this fault in its own scenarios",
          FaultKind.FILL_DISK,
          "simulated disks have unlimited space",
          FaultKind.SHIFT_CLOCKS,
          "simulated members never read the wall clock in these scenarios");

  private final QuietLogs quiet = new QuietLogs();
  private final World world;
  private final SimulatedTime time;
  private final SimulatedLinks links;
  private final SimulatedMachines machines;
  private final Path directory;
  private final List<SimulatedMember> members;
  private final Set<Integer> paused = new HashSet<>();
  private final Set<Integer> renewed = new HashSet<>();

  private SimulatedEnvironment(World world, Path directory) {
    this.world = world;
    this.directory = directory;
    members = new ArrayList<>(world.members());
    time = new SimulatedTime(world);
    links = new SimulatedLinks(world, members::get);
    machines = new SimulatedMachines(time, members::get);
  }

  /**
   * A cluster for a scenario, with no member started.
   *
   * @param directory for the members' log paths
   */
  public static SimulatedEnvironment of(Scenario scenario, long seed, Path directory) {
    return of(scenario, seed, directory, Planted.NOTHING);
  }

  static SimulatedEnvironment of(Scenario scenario, long seed, Path directory, Planted planted) {
    var settings =
        new Settings(
            scenario.members(), SIZES, SPEEDS, Map.of(), NONE, Settings.Tasks.ONLY_NEEDED, 0);
    var world = new World(new Plan(seed, settings, List.of()), planted, scenario.flags());
    return new SimulatedEnvironment(world, directory);
  }

  @Override
  public List<String> endpoints() {
    return members.stream().map(SimulatedMember::name).toList();
  }

  @Override
  public DirectMember direct(int member) {
    return new SimulatedPort(world, time, () -> members.get(member));
  }

  @Override
  public Time time() {
    return time;
  }

  // ---- Members ----------------------------------------------------------------------------------

  @Override
  public void start(int member) {
    if (!renewed.contains(member)) {
      time.happen(members.get(member)::rouse);
    } else if (time.await(PATIENCE, () -> enters(member))) {
      renewed.remove(member);
    }
  }

  /** Joins the member, unless the running ones do not know of its addition yet. */
  private boolean enters(int member) {
    var url = peerUrl(member);
    var known = mostRecentMembers();
    var expected =
        known.stream()
            .filter(one -> one.peerUrls().contains(url) && one.id() != members.get(member).id())
            .findFirst();
    if (expected.isEmpty()) {
      return false;
    }
    var others = new TreeMap<String, String>();
    known.stream()
        .filter(one -> !one.peerUrls().contains(url))
        .forEach(one -> others.put("x" + others.size(), one.peerUrls().getFirst()));
    time.happen(() -> world.join(expected.get().id(), url, others));
    var entered = world.find(expected.get().id()).filter(found -> found.life().isPresent());
    entered.ifPresent(found -> members.set(member, found));
    return entered.isPresent();
  }

  /** The newest list of members that any running one has. */
  private List<Member> mostRecentMembers() {
    return world.members().stream()
        .flatMap(other -> other.life().stream())
        .map(life -> life.core().store().members().table())
        .max(Comparator.comparingLong(MemberTable::version))
        .map(MemberTable::members)
        .orElse(List.of());
  }

  @Override
  public boolean isRunning(int member) {
    return !renewed.contains(member) && members.get(member).life().isPresent();
  }

  @Override
  public void kill(int member) {
    paused.remove(member);
    members.get(member).resume();
    if (isRunning(member)) {
      members.get(member).kill(FOR_EVER_NANOS);
    }
  }

  /** As production does: a leader transfers its leadership first. */
  @Override
  public void terminate(int member) {
    members
        .get(member)
        .life()
        .map(life -> life.core().replica())
        .filter(replica -> replica.status().isLeader())
        .filter(replica -> replica.transferLeadership(Input.TransferLeadership.ANY_VOTER))
        .ifPresent(
            replica -> time.await(Duration.ofSeconds(1), () -> !replica.status().isLeader()));
    kill(member);
  }

  @Override
  public void pause(int member) {
    paused.add(member);
    standStill(member);
  }

  /** Paused in short pieces, since the length is not known in advance. */
  private void standStill(int member) {
    if (paused.contains(member)) {
      members.get(member).pause(2 * LOOK.toNanos());
      time.later(LOOK, () -> standStill(member));
    }
  }

  @Override
  public boolean isPaused(int member) {
    return paused.contains(member);
  }

  @Override
  public void resume(int member) {
    paused.remove(member);
    members.get(member).resume();
  }

  @Override
  public String peerUrl(int member) {
    return members.get(member).url();
  }

  @Override
  public void renew(int member, List<Integer> cluster) {
    members.get(member).retire();
    renewed.add(member);
  }

  // ---- Links and machines -----------------------------------------------------------------------

  @Override
  public Optional<String> lacks(FaultKind kind) {
    return Optional.ofNullable(LACKS.get(kind));
  }

  /** Simulated members never wait for a processor. */
  @Override
  public OptionalLong waitedNanos() {
    return OptionalLong.of(0);
  }

  @Override
  public Links links() {
    return links;
  }

  @Override
  public Machines machines() {
    return machines;
  }

  /** Never written: the simulator reports its last events when it finds an error. */
  @Override
  public Path log(int member) {
    return directory.resolve("m" + member + ".log");
  }

  @Override
  public void close() {
    time.close();
    quiet.close();
  }
}
