package dev.keelson.chaos.harness;

import dev.keelson.chaos.checkers.Checker;
import dev.keelson.chaos.checkers.ComplaintChecker;
import dev.keelson.chaos.checkers.Consequences;
import dev.keelson.chaos.checkers.ElectionChecker;
import dev.keelson.chaos.checkers.EndChecker;
import dev.keelson.chaos.checkers.FastChecker;
import dev.keelson.chaos.checkers.Judge;
import dev.keelson.chaos.checkers.OutageChecker;
import dev.keelson.chaos.checkers.RecoveryChecker;
import dev.keelson.chaos.checkers.RunChecker;
import dev.keelson.chaos.checkers.SizeChecker;
import dev.keelson.chaos.checkers.StateChecker;
import dev.keelson.chaos.checkers.Verdict;
import dev.keelson.chaos.checkers.WatchChecker;
import dev.keelson.chaos.checkers.WholeStateChecker;
import dev.keelson.chaos.history.History;
import dev.keelson.chaos.history.HistoryReader;
import dev.keelson.chaos.history.HistoryWriter;
import dev.keelson.chaos.history.Item;
import dev.keelson.chaos.history.KeyRange;
import dev.keelson.chaos.history.Observation;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.ReadOptions;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.nemesis.Nemesis;
import dev.keelson.chaos.nemesis.Schedule;
import dev.keelson.chaos.workload.Recorder;
import dev.keelson.chaos.workload.Session;
import dev.keelson.chaos.workload.Time;
import dev.keelson.chaos.workload.WholeStates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One scenario on one cluster from its start to the verdict. Used once, by one thread. */
public final class ChaosRun {
  /**
   * The length of a run, and its seed.
   *
   * @param faults time with faults
   * @param quiet time without faults before the first and after the last
   * @param patience limit for the start of the cluster, and for its recovery after the last fault;
   *     far above what is promised, for busy machines
   * @param pause of each client between two steps; without one the clients take all processors
   */
  public record Plan(
      long seed, Duration faults, Duration quiet, Duration patience, Duration pause) {
    /** Clients that never pause. */
    public Plan(long seed, Duration faults, Duration quiet, Duration patience) {
      this(seed, faults, quiet, patience, Duration.ZERO);
    }
  }

  /**
   * The result of a run.
   *
   * @param leftOut faults that were not possible, and why
   */
  public record Result(History history, Verdict verdict, Map<String, String> leftOut) {
    public Result {
      leftOut = Map.copyOf(leftOut);
    }
  }

  private static final int LEAST_OPERATIONS = 20;

  private final Scenario scenario;
  private final Plan plan;
  private final Environment environment;
  private final Time time;
  private final Consumer<String> status;
  private final List<Time.Worker> clients = new ArrayList<>();
  private final ConcurrentLinkedQueue<Throwable> broken = new ConcurrentLinkedQueue<>();
  private final AtomicLong end = new AtomicLong();
  private volatile boolean stopped;

  public ChaosRun(Scenario scenario, Plan plan, Environment environment, Consumer<String> status) {
    this.scenario = scenario;
    this.plan = plan;
    this.environment = environment;
    time = environment.time();
    this.status = status;
  }

  /**
   * @param file for the history; must not exist
   */
  public Result run(Path file) throws IOException {
    try (var writer = HistoryWriter.create(file)) {
      var recorder = new Recorder(writer, time);
      var audience = new Audience(recorder, environment);
      try (var witness = new Witness(environment, recorder)) {
        work(recorder, witness, audience);
      } catch (RuntimeException e) {
        // The run has failed; its history up to now is checked.
        recorder.add(Observation.BrokenOff.by(e, recorder.now()));
      } finally {
        stopped = true;
        clients.forEach(client -> client.join(plan.patience()));
        audience.close();
      }
    }
    status.accept("judging");
    History history = HistoryReader.read(file);
    return new Result(history, Judge.judge(history, checkers()), leftOut());
  }

  private List<Checker> checkers() {
    var checkers = new ArrayList<Checker>();
    checkers.add(new FastChecker());
    checkers.add(new WatchChecker(plan.patience()));
    checkers.add(new StateChecker(scenario.members()));
    checkers.add(new RecoveryChecker(scenario.members(), plan.patience()));
    Map<String, Consequences> explained = FaultKind.explained();
    checkers.add(new RunChecker(scenario.members(), LEAST_OPERATIONS, explained));
    checkers.add(new EndChecker(explained));
    checkers.add(new ComplaintChecker(explained));
    checkers.add(new ElectionChecker(explained));
    checkers.add(new OutageChecker(explained, plan.patience()));
    checkers.add(new SizeChecker());
    checkers.add(new WholeStateChecker());
    checkers.addAll(scenario.workload().checkers());
    return checkers;
  }

  private void work(Recorder recorder, Witness witness, Audience audience) {
    status.accept("starting");
    for (int member = 0; member < environment.size(); member++) {
      recorder.add(new Item.MemberStarted(member, recorder.now()));
      environment.start(member);
    }
    awaitStart(recorder);
    audience.open(plan.seed(), scenario.clients());
    // Has a number of its own, so that its values differ from all clients'.
    try (var first = new Session(recorder, environment, scenario.clients(), plan.seed())) {
      await(() -> scenario.workload().prepare(first));
    }
    try (var _ = scenario.workload().startServices(environment, plan.seed())) {
      workUnderFaults(recorder, witness);
      try (var session = new Session(recorder, environment, scenario.clients() + 2, plan.seed())) {
        await(() -> scenario.workload().isSettled(session));
      }
    }
    finish(recorder, audience);
    WholeStates.compare(environment, recorder, plan.patience());
    recorder.mark(Item.Moment.WORK_ENDED);
    if (!broken.isEmpty()) {
      throw new IllegalStateException("a client failed unexpectedly", broken.peek());
    }
  }

  private void workUnderFaults(Recorder recorder, Witness witness) {
    recorder.mark(Item.Moment.WORK_STARTED);
    startClients(recorder);
    letThemWork(recorder);
    // The members' state before the first fault.
    witness.look();
    recorder.mark(Item.Moment.FAULTS_STARTED);
    Consumer<String> told = fault -> status.accept(line(recorder, fault));
    new Nemesis(environment, recorder, witness, plan.seed(), plan.patience(), told)
        .run(Schedule.draw(plan.seed(), faults(), plan.faults()));
    awaitServing(recorder);
    recorder.mark(Item.Moment.HEALED);
    status.accept(line(recorder, "healed"));
    letThemWork(recorder);
    stopped = true;
    join();
  }

  /**
   * Waits for the planned time, and on a slow machine until enough operations have succeeded for a
   * valid run.
   */
  private void letThemWork(Recorder recorder) {
    // Each client may be in a call that does not count, since it began before.
    long enough = recorder.succeeded() + LEAST_OPERATIONS + scenario.clients();
    time.rest(plan.quiet());
    await(() -> recorder.succeeded() >= enough || !broken.isEmpty());
  }

  private List<FaultKind> faults() {
    return scenario.faults().stream().filter(kind -> environment.lacks(kind).isEmpty()).toList();
  }

  /** Faults of the scenario that this environment cannot cause, and why. */
  private Map<String, String> leftOut() {
    return scenario.faults().stream()
        .filter(kind -> environment.lacks(kind).isPresent())
        .collect(Collectors.toMap(FaultKind::word, kind -> environment.lacks(kind).orElseThrow()));
  }

  private String line(Recorder recorder, String what) {
    return "%s %d operations, %d succeeded"
        .formatted(what, recorder.operations(), recorder.succeeded());
  }

  private void startClients(Recorder recorder) {
    for (int number = 0; number < scenario.clients(); number++) {
      int client = number;
      clients.add(time.start("client-" + client, () -> client(recorder, client)));
    }
  }

  private void client(Recorder recorder, int number) {
    long seed = plan.seed() * 1_000 + number + 1;
    try (var session =
        new Session(recorder, environment, number, seed, environment.through(number))) {
      while (!stopped) {
        scenario.workload().step(session);
        if (plan.pause().isPositive()) {
          time.rest(plan.pause());
        }
      }
    } catch (RuntimeException e) {
      // The top of the client's thread: its failure ends the run.
      broken.add(e);
    }
  }

  /** Reads the workload's keys and the hash of one revision at every member. */
  private void finish(Recorder recorder, Audience audience) {
    int number = scenario.clients() + 1;
    try (var last = new Session(recorder, environment, number, plan.seed())) {
      // Every kind of watcher gets this change: one that has it has all before.
      await(() -> ends(last));
      long told = 0;
      for (int member = 0; member < environment.size(); member++) {
        scenario.workload().readAll(last, member);
        told = Math.max(told, revisionAt(last, member));
      }
      long hashed = told;
      await(() -> allTellTheHash(last, hashed));
      await(() -> audience.reached(hashed, end.get()));
    }
  }

  private boolean ends(Session last) {
    var key = KeyRange.utf8("the end");
    return last.call(Request.Put.of(key, last.value())) instanceof Outcome.Ok
        && last.call(new Request.Delete(KeyRange.single(key), false))
            instanceof Outcome.Ok(_, _, Response.Delete delete)
        && delete.deleted() > 0
        && end.compareAndSet(0, delete.revision());
  }

  private static long revisionAt(Session last, int member) {
    var count = new Request.Range(KeyRange.all(), ReadOptions.DEFAULT.onlyCounted());
    return last.callAt(member, count) instanceof Outcome.Ok(_, _, Response.Range read)
        ? read.revision()
        : 0;
  }

  /** A member may not have reached the revision yet, or may be compacting. */
  private boolean allTellTheHash(Session last, long revision) {
    Set<Long> floors = new HashSet<>();
    for (int member = 0; member < environment.size(); member++) {
      if (!(last.callAt(member, new Request.HashKv(revision))
          instanceof Outcome.Ok(_, _, Response.HashKv hash))) {
        return false;
      }
      floors.add(hash.compactRevision());
    }
    return floors.size() == 1;
  }

  /** Fails if a member ends before the first fault: the run would show nothing. */
  private void awaitStart(Recorder recorder) {
    for (int member = 0; member < environment.size(); member++) {
      int asked = member;
      await(() -> !environment.isRunning(asked) || serves(recorder, asked));
      if (!environment.isRunning(member)) {
        throw new IllegalStateException(
            "member %d exited during startup; see %s".formatted(member, environment.log(member)));
      }
    }
  }

  private void awaitServing(Recorder recorder) {
    for (int member = 0; member < environment.size(); member++) {
      int asked = member;
      await(() -> serves(recorder, asked));
    }
  }

  private boolean serves(Recorder recorder, int member) {
    var read = Request.Range.of(KeyRange.single("serving"));
    try (var session = new Session(recorder, environment, 1, plan.seed())) {
      return session.callAt(member, read) instanceof Outcome.Ok;
    }
  }

  /**
   * Gives up after the limit, and where a member has ended by itself, as nothing starts it again:
   * the checkers then report what is missing.
   */
  private void await(BooleanSupplier condition) {
    time.await(plan.patience(), () -> condition.getAsBoolean() || hasLostAMember());
  }

  private boolean hasLostAMember() {
    return IntStream.range(0, environment.size())
        .anyMatch(member -> !environment.isRunning(member));
  }

  private void join() {
    for (Time.Worker client : clients) {
      if (!client.join(plan.patience().plus(Duration.ofMinutes(2)))) {
        throw new IllegalStateException(client.name() + " did not finish");
      }
    }
  }
}
