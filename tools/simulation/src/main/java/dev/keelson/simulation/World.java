package dev.keelson.simulation;

import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.storage.mvcc.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run: members, network, clients and faults of one seed, on one timeline. */
public final class World {
  /** The actor of all that clients do. */
  public static final int CLIENTS = 99;

  private static final int NEMESIS = 98;
  private static final int FIRST_TWIN = 50;
  private static final int TRACE_LINES = 60;
  private static final int TELLERS = 3;
  private static final int RIVALS = 3;

  /** Limit of events in one run: far more than any has needed. */
  private static final long MAX_EVENTS = 20_000_000;

  private static final long SECOND = 1_000_000_000;
  private static final long EPOCH_SECONDS = 1_800_000_000;

  private final Settings settings;
  private final List<Fault> faults;
  private final Planted planted;
  private final MemberSetup setup;
  private final Mishaps mishaps;
  private final Timeline timeline = new Timeline();
  private final Chronicle chronicle = new Chronicle(this::changed);
  private final Network network;
  private final Handshakes handshakes;
  private final Chance chance;
  private final Monitor monitor;
  private final List<SimulatedMember> members = new ArrayList<>();
  private final ReplacedDisks replacedDisks = new ReplacedDisks(this);
  private final LowDisks lowDisks;
  private final Upgrades upgrades;
  private final BadStores badStores = new BadStores(this);
  private final Liveness liveness = new Liveness(this);
  private final QuotaRecount quotas = new QuotaRecount(this);
  private final Map<Long, SimulatedMember> byId = new TreeMap<>();
  private final List<Client> clients = new ArrayList<>();
  private final Map<String, Long> counts = new TreeMap<>();
  private final ArrayDeque<Line> trace = new ArrayDeque<>();
  private final Set<String> startedWorkers = new TreeSet<>();
  private final BackupVolume backups;
  private final Chance later;
  private final Session session;
  private final Janitor janitor;
  private int places;
  private long leaseAskedAt;
  private String birth = "";
  private boolean faultsAreOver;
  private boolean dataWasLost;
  private boolean beyondThePromise;
  private @Nullable SimulatedMember lastToInstall;
  private @Nullable SimulatedMember lastToAccept;

  public World(Plan plan, Planted planted) {
    this(plan, planted, List.of());
  }

  /**
   * A run that has not started.
   *
   * @param flags of every member; they override the settings
   */
  public World(Plan plan, Planted planted, List<String> flags) {
    this.planted = planted;
    this.settings = plan.settings();
    this.faults = plan.faults();
    this.mishaps = new Mishaps(this, faults);
    var all = new ArrayList<>(flags);
    if (mishaps.areActive()) {
      all.add("--rejoin=true");
      dataWasLost = true; // no other fault may take a second disk
    }
    this.backups = new BackupVolume(this, new Chance(plan.seed() ^ 0x6A09E667F3BCC908L));
    this.setup = new MemberSetup(settings, List.copyOf(all), backups.rule());
    this.lowDisks = new LowDisks(this, faults);
    this.upgrades = new Upgrades(this, faults);
    this.chance = new Chance(plan.seed() ^ 0x5DEECE66DL);
    this.network = new Network(timeline, settings.speeds(), chance.split());
    this.handshakes = new Handshakes(timeline);
    this.monitor = addMembers();
    // A separate source, so that a run without these clients draws the same numbers as before they
    // existed.
    this.later = new Chance(plan.seed() ^ 0x2545F4914F6CDD1DL);
    this.session = new Session(this, later.split(), Administrator.ROOT);
    this.janitor = new Janitor(this, later.split());
    addClients();
  }

  private Monitor addMembers() {
    var urls = new TreeMap<String, String>();
    for (int number = 0; number < settings.voters(); number++) {
      urls.put("m" + number, nextUrl());
    }
    birth = told(urls);
    var ids = new TreeSet<Long>();
    urls.forEach(
        (name, url) -> {
          long id = ClusterBirth.memberId(List.of(url), MemberSetup.TOKEN);
          ids.add(id);
          addMachine(id, url, "--initial-cluster=" + birth, "--initial-cluster-state=new");
        });
    return new Monitor(chronicle, Configuration.ofVoters(ids));
  }

  private static String told(Map<String, String> urls) {
    return urls.entrySet().stream()
        .map(entry -> entry.getKey() + "=" + entry.getValue())
        .collect(Collectors.joining(","));
  }

  /** An address that no member has used. */
  String nextUrl() {
    return "http://10.0.0." + ++places + ":2380";
  }

  private SimulatedMember addMachine(long id, String url, String... born) {
    int number = members.size();
    var member =
        new SimulatedMember(
            this, number, id, url, setup.config(number, url, born), setup.tuning(), chance.split());
    members.add(member);
    byId.put(id, member);
    return member;
  }

  /**
   * Starts a member that was added.
   *
   * @param others where the other members are, by name
   */
  public void join(long id, String url, Map<String, String> others) {
    var found = find(id);
    int number = found.map(SimulatedMember::number).orElse(members.size());
    var urls = new TreeMap<>(others);
    urls.put("m" + number, url);
    String[] born = {"--initial-cluster=" + told(urls), "--initial-cluster-state=existing"};
    found.orElseGet(() -> addMachine(id, url, born)).join(setup.config(number, url, born));
  }

  ReplacedDisks replacedDisks() {
    return replacedDisks;
  }

  Mishaps mishaps() {
    return mishaps;
  }

  /** An empty process with the name of a member, at an address that the cluster does not know. */
  SimulatedMember twinOf(SimulatedMember original, int count, boolean joins) {
    String url = nextUrl();
    var urls = new TreeMap<String, String>();
    members.forEach(member -> urls.put(member.name(), member == original ? url : member.url()));
    var config =
        setup.config(
            original.number(),
            url,
            "--initial-cluster=" + told(urls),
            "--initial-cluster-state=" + (joins ? "existing" : "new"));
    return new SimulatedMember(
        this, FIRST_TWIN + count, 0, url, config, setup.tuning(), chance.split());
  }

  BackupVolume backups() {
    return backups;
  }

  /** The names of all workers that members have started. */
  Set<String> startedWorkers() {
    return startedWorkers;
  }

  LowDisks lowDisks() {
    return lowDisks;
  }

  Liveness liveness() {
    return liveness;
  }

  QuotaRecount quotas() {
    return quotas;
  }

  Upgrades upgrades() {
    return upgrades;
  }

  /** A machine at an address, whose member takes an id when it starts. */
  SimulatedMember addMachine(String url, String name, String... flags) {
    var born = new ArrayList<>(List.of("--name=" + name, "--initial-cluster=" + birth));
    born.addAll(List.of(flags));
    var machine = addMachine(0, url, born.toArray(String[]::new));
    byId.remove(machine.id());
    return machine;
  }

  /** The member knows its id. */
  void entered(SimulatedMember member, long formerId) {
    if (mishaps.areActive() && formerId != 0) {
      network.sameMachine(member.id(), formerId);
    }
    byId.put(member.id(), member);
    replacedDisks.entered(member);
  }

  private void addClients() {
    var load = settings.load();
    for (int number = 0; number < load.writers(); number++) {
      clients.add(new KeyClient(this, chance.split(), "w" + number));
    }
    for (int number = 0; number < load.watchers(); number++) {
      clients.add(new WatchClient(this, chance.split(), "t" + number));
    }
    for (int number = 0; number < load.leaseHolders(); number++) {
      clients.add(new LeaseClient(this, chance.split(), "l" + number));
      clients.add(new LeaseRenter(this, chance.split(), number));
    }
    if (load.changeNanos() > 0) {
      clients.add(new Operator(this, chance.split()));
    }
    if (load.authNanos() > 0) {
      var rights = new Rights();
      clients.add(new Administrator(this, later.split(), rights));
      clients.add(new Guest(this, later.split(), rights));
    }
    if (load.quotaBytes() > 0) {
      clients.add(janitor);
    }
    for (int number = 0; number < TELLERS && load.accounts() > 0; number++) {
      clients.add(new BankClient(this, later.split(), "b" + number));
    }
    for (int number = 0; number < load.tenants(); number++) {
      clients.add(new Tenant(this, later.split(), "q" + number));
    }
    if (settings.tasks().clientMemoryBytes() > 0) {
      clients.add(new GreedyClient(this, later.split()));
    }
    for (int number = 0; number < settings.tasks().lockers(); number++) {
      clients.add(new LockClient(this, later.split(), "x" + number));
    }
  }

  // ---- The run ----------------------------------------------------------------------------------

  /** Runs faults and load up to the horizon, then the recovery. */
  void run() {
    try (backups) {
      runToTheEnd();
    }
  }

  private void runToTheEnd() {
    members.forEach(member -> timeline.plan(0, member.actor(), member::start));
    clients.forEach(client -> timeline.plan(SECOND / 10, CLIENTS, client::begin));
    var nemesis = new Nemesis(this);
    for (var fault : faults) {
      timeline.plan(fault.atNanos(), NEMESIS, () -> nemesis.strike(fault));
    }
    long interval = backups.checkIntervalNanos();
    for (long at = interval; at < settings.horizonNanos() && runUntil(at); at += interval) {
      backups.check();
    }
    boolean goesOn = runUntil(settings.horizonNanos());
    if (monitor.places().claimedBy(RIVALS) > 0) {
      count("runs in which three leaders claimed a place in the log");
    }
    replacedDisks.count();
    faultsAreOver = true;
    if (goesOn) {
      backups.check();
      new Recovery(this, chance.split()).run();
    }
    if (!beyondThePromise) {
      backups.check();
    }
  }

  /**
   * Runs all events that are due up to this time.
   *
   * @return false if the run is over, since a fault has gone beyond what Keelson guarantees
   */
  boolean runUntil(long nanos) {
    while (!beyondThePromise && timeline.step(nanos)) {
      if (timeline.happened() > MAX_EVENTS) {
        throw new SimulationFailure(
            "liveness", "the run did not finish after " + MAX_EVENTS + " events");
      }
    }
    return !beyondThePromise;
  }

  /** Runs an action of a client: an error that it finds fails the run. */
  void client(Runnable action) {
    action.run();
  }

  private void changed(Change change) {
    for (var client : clients) {
      client.changed(change);
    }
  }

  // ---- Parts ------------------------------------------------------------------------------------

  Planted planted() {
    return planted;
  }

  Settings settings() {
    return settings;
  }

  public Timeline timeline() {
    return timeline;
  }

  public Network network() {
    return network;
  }

  Handshakes handshakes() {
    return handshakes;
  }

  Monitor monitor() {
    return monitor;
  }

  Chronicle chronicle() {
    return chronicle;
  }

  public List<SimulatedMember> members() {
    return members;
  }

  List<Client> clients() {
    return clients;
  }

  /** The session of root, which may do everything. */
  Session session() {
    return session;
  }

  Janitor janitor() {
    return janitor;
  }

  /** How long a client waits for an answer. */
  long patience(long most) {
    long mean = settings.load().patienceNanos();
    return mean == 0 || faultsAreOver ? most : Math.min(most, 1_000_000 + later.delay(mean));
  }

  /** Plans a client's next step after a pause, unless the faults are over by then. */
  void afterThought(Chance dice, Runnable next) {
    timeline.plan(
        dice.delay(settings.load().thinkNanos()),
        CLIENTS,
        () -> {
          if (!faultsAreOver) {
            next.run();
          }
        });
  }

  /** A client is about to request or renew a lease. */
  void asksForALease() {
    leaseAskedAt = timeline.now();
  }

  /** When a client last did so. */
  long leaseAskedAt() {
    return leaseAskedAt;
  }

  boolean faultsAreOver() {
    return faultsAreOver;
  }

  /** Empty if it was added and never started. */
  public Optional<SimulatedMember> find(long id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** The running process that peers accept under this id; its machine may run another one. */
  Optional<MemberLife> processOf(long id) {
    return find(id)
        .flatMap(SimulatedMember::life)
        .filter(life -> life.id() == id && !life.isImpostor());
  }

  /** The leader of the highest term among the running members. */
  Optional<SimulatedMember> leader() {
    SimulatedMember found = null;
    long term = 0;
    for (var member : members) {
      var life = member.life();
      if (life.isPresent()) {
        var status = life.get().core().replica().status();
        if (status.isLeader() && status.term() > term) {
          found = member;
          term = status.term();
        }
      }
    }
    return Optional.ofNullable(found);
  }

  // ---- Damaged disks ----------------------------------------------------------------------------

  /**
   * Whether the victim may lose its data: one member in a run, if the others keep a majority, and
   * only in runs that do not change the members.
   */
  boolean mayLoseDataOf(SimulatedMember victim) {
    boolean may = isFirstToLose(victim) && canDecideWithout(victim);
    dataWasLost = dataWasLost || may;
    return may;
  }

  /**
   * As {@link #mayLoseDataOf}, also if the majority depends on the victim; a damaged disk may be
   * damaged further.
   */
  boolean mayDamage(SimulatedMember victim) {
    boolean may = victim.isDamaged() || isFirstToLose(victim);
    dataWasLost = dataWasLost || may;
    return may;
  }

  /**
   * Whether half of the members may be lost: each write is then on one of the others, if the number
   * of all is even. Once in a run, and never where another member has lost data.
   */
  boolean mayLoseQuorum() {
    boolean may =
        !dataWasLost
            && settings.load().changeNanos() == 0
            && settings.voters() % 2 == 0
            && members.stream().noneMatch(SimulatedMember::isRetired);
    dataWasLost = dataWasLost || may;
    return may;
  }

  /** Keeps all other faults from losing data; false if one has done so. */
  boolean reserveDataLoss() {
    boolean may = !dataWasLost;
    dataWasLost = true;
    return may;
  }

  BadStores badStores() {
    return badStores;
  }

  private boolean isFirstToLose(SimulatedMember victim) {
    return !dataWasLost && settings.load().changeNanos() == 0 && victim.life().isPresent();
  }

  /** Whether the others have a majority in every configuration, and so all committed data. */
  boolean canDecideWithout(SimulatedMember one) {
    return monitor.configurations().canDecide(id -> id != one.id() && hasEntries(id));
  }

  /** A member without entries may withhold its vote while another voter is absent (MB-id). */
  boolean hasEntries(long id) {
    return monitor.durableAt(id) > 0;
  }

  /** Ends the run: no guarantee covers what would follow. */
  void endBeyondThePromise(String why) {
    count(why);
    beyondThePromise = true;
  }

  // ---- Victims of faults ------------------------------------------------------------------------

  void isInstalling(SimulatedMember member) {
    lastToInstall = member;
  }

  void hasAccepted(SimulatedMember member) {
    lastToAccept = member;
  }

  Optional<SimulatedMember> lastToInstall() {
    return Optional.ofNullable(lastToInstall);
  }

  Optional<SimulatedMember> lastToAccept() {
    return Optional.ofNullable(lastToAccept);
  }

  long wallSeconds() {
    return EPOCH_SECONDS + timeline.now() / SECOND;
  }

  /**
   * The table of members that the member at this URL returns to one that joins. Called from several
   * threads at once: changes nothing.
   */
  Optional<MemberTable> ask(SimulatedMember asking, String url) {
    return planted.isDiskKnown()
        ? lifeAt(asking, url).map(life -> life.core().peerIncarnations().membersAsMet())
        : Optional.empty();
  }

  Optional<MemberQuery.Answer> askHealth(SimulatedMember asking, String url) {
    return lifeAt(asking, url)
        .map(
            life ->
                new MemberQuery.Answer(
                    life.id(),
                    life.core().peerIncarnations().membersAsMet(),
                    life.router().health(),
                    Optional.empty(),
                    life.router().termLeader(),
                    life.router().snapshotIndex()));
  }

  /** The same for one that wants to be a member again. */
  Optional<MemberQuery.Answer> ask(SimulatedMember asking, String url, Returning returning) {
    return lifeAt(asking, url)
        .map(
            life -> {
              var waitsFor = life.router().onReturning(returning);
              var members = life.core().peerIncarnations().membersAsMet();
              return new MemberQuery.Answer(life.id(), members, waitsFor);
            });
  }

  Optional<MemberLife> lifeAt(SimulatedMember asking, String url) {
    return Stream.concat(members.stream(), mishaps.twins().stream())
        .filter(member -> member.url().equals(url) && !member.isPaused())
        .filter(member -> network.passes(asking.id(), member.id()))
        .flatMap(member -> member.process().stream())
        .findFirst();
  }

  // ---- Report -----------------------------------------------------------------------------------

  void count(String what) {
    counts.merge(what, 1L, Long::sum);
  }

  Map<String, Long> counts() {
    return counts;
  }

  /** An event for the report; formatted only if the report is printed. */
  private record Line(long nanos, String message, List<Object> arguments) {
    String text() {
      return "%10.6f  %s"
          .formatted(nanos / (double) SECOND, message.formatted(arguments.toArray()));
    }
  }

  /** Logs an event. The arguments must be immutable, since they are formatted later. */
  void log(String message, Object... arguments) {
    trace.add(new Line(timeline.now(), message, List.of(arguments)));
    if (trace.size() > TRACE_LINES) {
      trace.remove();
    }
  }

  public List<String> trace() {
    return trace.stream().map(Line::text).toList();
  }
}
