package dev.keelson.raft.exhaustive;

import dev.keelson.raft.Consensus;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.search.Fingerprints;
import dev.keelson.raft.search.Model;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Three bare cores that start without a leader. Each link holds only its last message. */
final class CoreModel implements Model<Life, Event, Moment> {
  private final Scope scope;
  private final Consensus.Factory cores;
  private final Fingerprints fingerprints = new Fingerprints(Set.of(), Set.of());

  CoreModel(Scope scope, Consensus.Factory cores) {
    this.scope = scope;
    this.cores = cores;
  }

  @Override
  public Life start(long id) {
    return new Life(id, cores);
  }

  @Override
  public Life after(Life life, Event event) {
    return life.after(event);
  }

  /** Every append is durable at the end of an event. */
  @Override
  public IntBuffer fingerprint(Life life) {
    return fingerprints.of(
        Long.MAX_VALUE, life.core(), life.log(), life.hardState(), life.chronicle());
  }

  @Override
  public Moment view(Life life) {
    var log = new ArrayList<LogPosition>();
    for (long index = 1; index <= life.log().lastIndex(); index++) {
      log.add(life.log().at(index).position());
    }
    return new Moment(life.status(), List.copyOf(log), life.chronicle());
  }

  @Override
  public List<Event> ownEvents(Life life) {
    return withPowerFailures(
        life.status().isLeader()
            ? Stream.of(new Event.HearsNothing(), new Event.IsAsked())
            : Stream.of(new Event.HearsNothing()));
  }

  @Override
  public List<Event> arrivals(Life sender, long receiver) {
    return withPowerFailures(sender.chronicle().sentTo(receiver).stream().map(Event.Arrives::new));
  }

  /** Each event, and a power failure in the middle of it. */
  private static List<Event> withPowerFailures(Stream<Event> events) {
    return events.flatMap(event -> Stream.of(event, new Event.IsCutOff(event))).toList();
  }

  @Override
  public Predicate<Event> allowed(List<Moment> members) {
    return scope.after(members)::allows;
  }

  @Override
  public boolean isSymmetric() {
    return true;
  }

  @Override
  public void check(List<Moment> members) {
    Judge.check(members);
  }

  @Override
  public String describe(long member, Event event) {
    return Wording.of(member, event);
  }
}
