package dev.keelson.server.api.service;

import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.SnapshotResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.OpenStreams;
import dev.keelson.server.api.call.StreamHandler;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.backup.EtcdImage;
import dev.keelson.server.backup.ReadRate;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.storage.mvcc.ReadView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintenance.Snapshot: what this member has applied, as a file of etcd's (MT17 to MT19). A thread
 * of its own reads one view of the store, as fast as the client takes the file; writes go on
 * meanwhile.
 */
final class SnapshotStream implements StreamHandler<SnapshotRequest, SnapshotResponse> {
  private static final Logger log = LoggerFactory.getLogger(SnapshotStream.class);

  /** Shorter pauses would cost more than they spread. */
  private static final long LEAST_PAUSE_NANOS = 5_000_000;

  /** Then the connection's thread looks at its other connections: 128 KiB take it 0.1 ms. */
  private static final int MESSAGES_AT_ONCE = 4;

  private final ReadRate rate;
  private final Replica replica;

  /**
   * The method's handler.
   *
   * @param rate of all its calls together
   */
  SnapshotStream(Replica replica, ReadRate rate) {
    this.replica = replica;
    this.rate = rate;
  }

  @Override
  public StreamReceiver<SnapshotRequest> open(StreamSink<SnapshotResponse> sink) {
    return new Call(sink);
  }

  /** One call. A thread of its own makes the messages; all else is on the connection's. */
  private final class Call implements StreamReceiver<SnapshotRequest> {
    private final StreamSink<SnapshotResponse> sink;
    private final SnapshotQueue queue = new SnapshotQueue(this::announce);

    /** Whether {@link #send} is on its way to the connection's thread. */
    private final AtomicBoolean announced = new AtomicBoolean();

    private boolean asked;
    private boolean made;

    Call(StreamSink<SnapshotResponse> sink) {
      this.sink = sink;
    }

    @Override
    public void message(SnapshotRequest request) {
      asked = true;
      if (replica.isShedding()) { // a backup job would keep saving old data
        sink.fail(StatusCode.UNAVAILABLE, OpenStreams.SHEDDING);
      } else {
        sink.read(Extent.COPY, this::make, this::finish, sink::fail);
      }
    }

    @Override
    public void halfClosed() {
      if (!asked) {
        sink.fail(StatusCode.INTERNAL, "no request message for a server stream");
      }
    }

    /** Makes all messages; false if the call has ended before. */
    private boolean make(ReadView view) {
      long revision = view.revision();
      try {
        var image = EtcdImage.of(view.content(), this::pace);
        log.info("sending a snapshot to a client revision={} bytes={}", revision, image.bytes());
        var blobs = new SnapshotBlobs(image.bytes(), queue);
        image.write(blobs);
        blobs.finish();
        return true;
      } catch (SnapshotQueue.EndedException e) {
        log.info("snapshot transfer to a client was aborted revision={}", revision);
        return false;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void pace(long bytes) throws IOException {
      queue.requireOpen();
      long nanos = rate.read(bytes);
      if (nanos >= LEAST_PAUSE_NANOS) {
        queue.pause(nanos);
      }
    }

    private void announce() {
      if (announced.compareAndSet(false, true)) {
        sink.resume(this::sendAnnounced);
      }
    }

    private void goOnLater() {
      if (announced.compareAndSet(false, true)) {
        sink.resumeAfter(0, this::sendAnnounced);
      }
    }

    private void sendAnnounced() {
      announced.set(false); // first: what is added from here on is announced anew
      send();
    }

    private void finish(boolean whole) {
      made = whole;
      if (whole) {
        send();
      } else {
        sink.fail(EtcdError.STOPPED);
      }
    }

    @Override
    public void writable() {
      send();
    }

    private void send() {
      for (int sent = 0; sink.isWritable(); sent++) {
        if (sent == MESSAGES_AT_ONCE) {
          goOnLater();
          return;
        }
        var next = queue.poll();
        if (next.isPresent()) {
          sink.send(next.get());
        } else {
          if (made) {
            sink.complete();
          }
          return;
        }
      }
    }

    @Override
    public void ended() {
      queue.end();
    }
  }
}
