package dev.keelson.server.state.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.status.EtcdError;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A client of the hub that takes deliveries at once, or keeps them waiting. */
final class TestOutlet implements WatchOutlet {
  @Nullable RuntimeException failure;
  final WatchStream stream;
  final List<Delivery> deliveries = new ArrayList<>();
  boolean stalled;
  boolean evicted;
  boolean revoked;
  int handled;
  private int untakenCount;
  private long untakenBytes;
  long mostUntakenBytes;

  TestOutlet(WatchHub hub) {
    this.stream = hub.open(this);
  }

  TestOutlet create(long id, KeyRange range, long start, WatchSpec.Options options) {
    stream.create(new WatchSpec(id, range, start, options));
    return this;
  }

  TestOutlet create(KeyRange range, long start) {
    return create(0, range, start, WatchSpec.Options.PLAIN);
  }

  @Override
  public void deliver(List<Delivery> told, int requests) {
    deliveries.addAll(told);
    handled += requests;
    untakenCount += told.size();
    for (var delivery : told) {
      untakenBytes += delivery.bytes();
    }
    mostUntakenBytes = Math.max(mostUntakenBytes, untakenBytes);
    if (!stalled) {
      take();
    }
  }

  @Override
  public Optional<EtcdError> refusal(KeyRange range) {
    return revoked ? Optional.of(EtcdError.PERMISSION_DENIED) : Optional.empty();
  }

  @Override
  public void failed(RuntimeException cause) {
    failure = cause;
  }

  @Override
  public void evicted() {
    if (untakenCount == 0) {
      throw new AssertionError("evicted a client that has taken everything");
    }
    evicted = true;
    stream.close();
  }

  void take() {
    int count = untakenCount;
    long bytes = untakenBytes;
    untakenCount = 0;
    untakenBytes = 0;
    stream.taken(count, bytes);
  }

  /** The deliveries since the last call. */
  List<Delivery> drain() {
    var drained = List.copyOf(deliveries);
    deliveries.clear();
    return drained;
  }

  /** The events of one watcher, as on the wire. */
  List<Event> events(long watchId) {
    var events = new ArrayList<Event>();
    for (var delivery : deliveries) {
      if (delivery instanceof Delivery.Events told && told.watchId() == watchId) {
        for (var event : told.events()) {
          events.add(decode(event.encoded(told.options().previous())));
        }
      }
      if (delivery instanceof Delivery.LargeRevision large && large.watchId() == watchId) {
        for (var cursor = large.events().cursor(); cursor.hasNext(); ) {
          cursor.next(1 << 20).forEach(field -> events.add(decode(field)));
        }
      }
    }
    return events;
  }

  static Event decode(ByteString field) {
    try {
      return WatchResponse.parseFrom(field).getEvents(0);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }
}
