package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.storage.mvcc.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Watches all keys or one, at one member after the other. Checks that every event comes once, in
 * order, each revision whole (I19), and none at or below the header of an earlier answer. Resumes
 * where it was when its stream ends.
 */
final class WatchClient implements Client {
  private static final long RETRY_NANOS = 100_000_000;

  private final World world;
  private final Chance chance;
  private final String name;
  private final boolean all;
  private final String key;
  private @Nullable SimulatedStream<WatchRequest, WatchResponse> stream;
  private long next = 1;

  /** By the last answer's header: a client that resumes after it must miss nothing. */
  private long named;

  private int streams;
  private boolean previous;
  private boolean gone;

  WatchClient(World world, Chance chance, String name) {
    this.world = world;
    this.chance = chance;
    this.name = name;
    this.all = chance.happens(0.7);
    this.key =
        all
            ? "a"
            : String.format(Locale.ROOT, "k%02d", chance.nextInt(world.settings().load().keys()));
  }

  @Override
  public void leave() {
    gone = true;
    streams++;
    var ended = stream;
    if (ended != null) {
      ended.cancel();
    }
  }

  @Override
  public void begin() {
    if (gone) {
      return;
    }
    var member = chance.oneOf(world.members()).life();
    if (member.isEmpty()) {
      again();
      return;
    }
    int number = ++streams;
    if (!world.faultsAreOver() && chance.happens(0.1)) {
      // WA-start: no event comes below the start revision, and none at all until the store has
      // reached it.
      next = Math.max(next, world.chronicle().revision() + chance.between(1, 5));
      world.count("watches of the future");
    }
    previous = chance.happens(0.4);
    var opened =
        new SimulatedStream<WatchRequest, WatchResponse>(
            world,
            member.get(),
            chance.between(1, 16),
            response -> {
              if (number == streams) {
                hear(response);
              }
            },
            () -> {
              if (number == streams) {
                broken();
              }
            });
    stream = opened;
    opened.open(WatchGrpc.getWatchMethod());
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setRangeEnd(ByteString.copyFromUtf8(all ? "z" : ""))
            .setStartRevision(next)
            .setPrevKv(previous)
            .setProgressNotify(chance.happens(0.5))
            .setFragment(chance.happens(0.5));
    opened.request(WatchRequest.newBuilder().setCreateRequest(create).build());
    if (!world.faultsAreOver()) {
      world
          .timeline()
          .plan(
              chance.delay(5_000_000_000L),
              World.CLIENTS,
              () -> {
                if (number == streams) {
                  opened.cancel();
                  broken();
                }
              });
    }
  }

  private void again() {
    world.timeline().plan(RETRY_NANOS, World.CLIENTS, this::begin);
  }

  private void broken() {
    world.count("watch streams ended");
    streams++;
    stream = null;
    again();
  }

  private void hear(WatchResponse response) {
    if (response.getCanceled()) {
      if (response.getCompactRevision() > 0) {
        check(
            response.getCompactRevision() > next - 1,
            "canceled as compacted at %d although it needs revision %d",
            response.getCompactRevision(),
            next);
        next = Math.max(next, response.getCompactRevision());
        world.count("watches that met a compaction");
      } else {
        // A missing or invalid token cancels the watch, and does not fail the stream.
        world.session().renew();
      }
      var ended = stream;
      if (ended != null) {
        ended.cancel();
      }
      broken();
      return;
    }
    long before = named;
    named = response.getHeader().getRevision();
    if (response.getCreated()) {
      return;
    }
    if (response.getEventsCount() == 0) {
      // WA-bookmark: everything up to the header's revision was delivered.
      covers(response.getHeader().getRevision() + 1);
      return;
    }
    long first = response.getEvents(0).getKv().getModRevision();
    check(first > before, "received revision %d after a header with revision %d", first, before);
    int at = 0;
    while (at < response.getEventsCount()) {
      long revision = response.getEvents(at).getKv().getModRevision();
      covers(revision);
      var expected = wanted(revision);
      // The rest of a revision may come in the next response of a fragmented answer.
      check(
          at + expected.size() <= response.getEventsCount() || response.getFragment(),
          "revision %d was split across responses",
          revision);
      int count = Math.min(expected.size(), response.getEventsCount() - at);
      for (int i = 0; i < count; i++) {
        same(expected.get(i), response.getEvents(at + i));
      }
      world.count("watch events");
      at += count;
      next = revision + 1;
    }
  }

  /** Checks that every change before this revision was delivered. */
  private void covers(long revision) {
    check(revision >= next, "revision decreased to %d from %d", revision, next);
    check(
        revision <= world.chronicle().revision() + 1,
        "received revision %d, but the newest is %d",
        revision,
        world.chronicle().revision());
    for (long between = next; between < revision; between++) {
      var missed = wanted(between);
      check(missed.isEmpty(), "missed %s at %d", missed, between);
    }
    next = revision;
  }

  private List<Change> wanted(long revision) {
    var changes = new ArrayList<Change>();
    for (var change : world.chronicle().at(revision)) {
      if (all || Chronicle.text(change.key()).equals(key)) {
        changes.add(change);
      }
    }
    return changes;
  }

  private void same(Change change, dev.keelson.api.mvccpb.Event event) {
    var kv = event.getKv();
    boolean equal =
        kv.getKey().toStringUtf8().equals(Chronicle.text(change.key()))
            && kv.getModRevision() == change.revision().main()
            && switch (change) {
              case Change.Put(_, var put) ->
                  event.getType() == dev.keelson.api.mvccpb.Event.EventType.PUT
                      && kv.getValue().toStringUtf8().equals(Chronicle.text(put.value()))
                      && kv.getVersion() == put.version()
                      && kv.getCreateRevision() == put.createRevision()
                      && kv.getLease() == put.lease();
              case Change.Delete _ ->
                  event.getType() == dev.keelson.api.mvccpb.Event.EventType.DELETE;
            };
    check(equal, "received %s, expected %s", event, change);
    if (previous) {
      follows(change, event);
    } else {
      check(!event.hasPrevKv(), "received an unrequested prev_kv for %s", event);
    }
  }

  /** WA-prev: the key as of the revision before, unless that was compacted. */
  private void follows(Change change, dev.keelson.api.mvccpb.Event event) {
    long before = change.revision().main() - 1;
    var text = Chronicle.text(change.key());
    var stood = world.chronicle().range(text, "", before);
    if (!event.hasPrevKv()) {
      check(
          stood.isEmpty() || before < world.chronicle().compacted(),
          "received no prev_kv for %s, expected %s",
          event,
          stood);
      return;
    }
    var told = event.getPrevKv();
    check(
        !stood.isEmpty()
            && told.getKey().toStringUtf8().equals(text)
            && told.getValue().toStringUtf8().equals(Chronicle.text(stood.getFirst().value()))
            && told.getModRevision() == stood.getFirst().modRevision()
            && told.getCreateRevision() == stood.getFirst().createRevision()
            && told.getVersion() == stood.getFirst().version()
            && told.getLease() == stood.getFirst().lease(),
        "received prev_kv %s for %s, expected %s",
        told,
        event,
        stood);
    world.count("watch events with prev_kv");
  }

  @Override
  public boolean isUpToDate() {
    for (long revision = next; revision <= world.chronicle().revision(); revision++) {
      if (!wanted(revision).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  @Override
  public String describe() {
    return "%s at %d of %d".formatted(name, next, world.chronicle().revision());
  }

  private void check(boolean holds, String message, Object... arguments) {
    if (!holds) {
      throw new SimulationFailure("I19", name + ": " + message.formatted(arguments));
    }
  }
}
