package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Message;
import dev.keelson.raft.search.Broken;
import dev.keelson.raft.search.Fingerprints;
import dev.keelson.raft.search.Model;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Three replicas. At the start, member 1 leads term 1, and all have applied its first entry. */
final class ReplicaModel implements Model<Member, Event, View> {
  /** State that needs a running clock, only measures, or decides when a thread wakes. */
  private static final Set<String> LEFT_OUT =
      Set.of(
          "CommitNotices",
          "ConnectionEvents",
          "Distribution",
          "DurabilityGate",
          "HealthMonitor",
          "HeldProposals.refused",
          "LeaderlessLog",
          "LogRelease",
          "LogRepairs",
          "Mailbox",
          "ManualWorker",
          "MemberHealth",
          "PendingProposals.byDeadline",
          "PendingProposals.endless",
          "PendingProposals.failed",
          "PendingReads.byDeadline",
          "Read.firstTerm",
          "Read.needsRepair",
          "ReplicaInbox.appliedWakes",
          "ReplicaInbox.hasHadLeader",
          "ReplicaInbox.limits",
          "ReplicaInbox.persisted",
          "ReplicaInbox.persistedWakes",
          "ReplicaInbox.termLeader",
          "ReplicaLoop.bytesSinceSync",
          "ReplicaLoop.highestAccepted",
          "ReplicaLoop.limits",
          "ReplicaLoop.persistedSeen",
          "ReplicaMeasures",
          "Rounds",
          "TickSource",
          "WalLatency");

  /** A record, so that the order of the messages makes no difference to a fingerprint. */
  private record Held(Set<Message> messages) {}

  private final Scope scope;
  private final Mutant mutant;
  private final Fingerprints fingerprints =
      new Fingerprints(LEFT_OUT, Set.of("Batch", "Indexed", "Write"));
  private final Set<Departure> reached = EnumSet.noneOf(Departure.class);
  private final Map<Long, List<Event>> preparation = new HashMap<>();

  ReplicaModel(Scope scope, Mutant mutant) {
    this.scope = scope;
    this.mutant = mutant;
    electFirstLeader();
  }

  /** Records the events of an undisturbed election, which each start repeats. */
  private void electFirstLeader() {
    var members =
        LongStream.of(1, 2, 3).mapToObj(id -> new Member(id, scope, mutant, _ -> {})).toList();
    prepare(members.getFirst(), new Event.Acts(Action.ELECTION, 0));
    var delivered = new HashSet<Packet>();
    for (int before = -1; before < delivered.size(); ) {
      before = delivered.size();
      for (var sender : members) {
        for (var receiver : members) {
          sender.links.to(receiver.id).stream()
              .filter(delivered::add)
              .forEach(packet -> prepare(receiver, new Event.Receives(packet)));
        }
      }
    }
    Broken.unless(
        members.stream().allMatch(member -> member.history.applied().size() == 1),
        "the first election fails");
  }

  private void prepare(Member member, Event event) {
    preparation.computeIfAbsent(member.id, _ -> new ArrayList<>()).add(event);
    member.handle(event);
  }

  Set<Departure> reached() {
    return reached;
  }

  @Override
  public Member start(long id) {
    var member = new Member(id, scope, mutant, reached::add);
    preparation.getOrDefault(id, List.of()).forEach(member::handle);
    member.enterScope();
    return member;
  }

  @Override
  public Member after(Member member, Event event) {
    member.handle(event);
    return member;
  }

  @Override
  public IntBuffer fingerprint(Member member) {
    var held = new Held(member.runs() ? member.node().heldMessages() : Set.of());
    return fingerprints.of(member.wal.syncedSequence(), member, held);
  }

  @Override
  public View view(Member member) {
    return View.of(member);
  }

  @Override
  public List<Event> ownEvents(Member member) {
    if (!member.runs()) {
      return List.of();
    }
    var events = new ArrayList<Event>();
    for (var action : Action.values()) {
      action.arguments.apply(member).forEach(each -> offer(new Event.Acts(action, each), events));
    }
    return events;
  }

  @Override
  public List<Event> arrivals(Member sender, long receiver) {
    var events = new ArrayList<Event>();
    sender.links.to(receiver).forEach(packet -> offer(new Event.Receives(packet), events));
    if (scope.hasRepairs() && receiver != sender.id) {
      for (var store : storesOf(sender)) {
        events.add(new Event.Fetches(receiver, store, false));
        events.add(new Event.Fetches(receiver, store, true));
      }
    }
    return events;
  }

  /** A fetch takes time, so it can deliver any earlier state of the peer's store. */
  private static Set<StoreContent> storesOf(Member peer) {
    var stores = new LinkedHashSet<StoreContent>();
    var applied = peer.history.applied();
    for (int count = 1; count <= applied.size(); count++) {
      stores.add(new StoreContent(List.copyOf(applied.subList(0, count)), Optional.empty()));
    }
    if (peer.store.content().note().isPresent()) {
      stores.add(peer.store.content());
    }
    return stores;
  }

  /** Adds the event, and its variant in which the WAL begins to hang. */
  private void offer(Event event, List<Event> events) {
    Stream.of(event, new Event.WalHangs(event))
        .filter(each -> scope.allows(each, 0))
        .forEach(events::add);
  }

  /** A client may have seen every entry that any member has applied. */
  @Override
  public List<Event> sharedEvents(List<View> members) {
    return scope.allows(Limit.READ, spent(members))
        ? List.of(new Event.Acts(Action.READ, Judge.longestApplied(members).size()))
        : List.of();
  }

  @Override
  public Predicate<Event> allowed(List<View> members) {
    long spent = spent(members);
    return event ->
        scope.allows(event, spent)
            && (!(event instanceof Event.Fetches fetches) || isPossible(fetches, members));
  }

  private static boolean isPossible(Event.Fetches fetches, List<View> members) {
    var store = members.get((int) fetches.member() - 1).store();
    return fetches.losesPower() ? store.isLost() : store.needsRepair();
  }

  private static long spent(List<View> members) {
    long spent = 0;
    for (var member : members) {
      spent += member.spent();
    }
    return spent;
  }

  @Override
  public boolean isSymmetric() {
    return false;
  }

  @Override
  public void check(List<View> members) {
    Judge.check(members);
    if (scope.hasRepairs()) {
      noteLongestLog(members);
    }
  }

  /** Looks for a committed entry that only a member without a store of its own can pass on. */
  private void noteLongestLog(List<View> members) {
    var last = Judge.longestApplied(members).getLast().position();
    var running = members.stream().filter(member -> !member.store().isLost()).toList();
    var holders = running.stream().filter(member -> Judge.holds(member.log(), last)).toList();
    if (running.size() < 2 || holders.size() != 1) {
      return;
    }
    var only = holders.getFirst();
    if (only.store().isStopped() && only.leads() > last.term()) {
      reached.add(Departure.LEADS_WITH_LONGEST_LOG);
    }
    if (only.store().isFromPeer() && only.history().applied().size() < last.index()) {
      reached.add(Departure.STARTS_WITH_LONGEST_LOG);
    }
  }

  @Override
  public String describe(long member, Event event) {
    return member + " " + event;
  }
}
