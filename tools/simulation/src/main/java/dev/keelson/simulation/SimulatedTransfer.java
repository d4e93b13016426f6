package dev.keelson.simulation;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Message;
import dev.keelson.server.replication.transport.TransferListener;
import dev.keelson.storage.snapshot.Chunk;
import dev.keelson.storage.snapshot.ChunkPosition;
import dev.keelson.storage.snapshot.SnapshotSource;
import java.io.IOException;

/**
 * One snapshot on its way, chunk by chunk. Reading and storing it is production code, the messages
 * between are simulated. Fails when the link or either process does.
 */
final class SimulatedTransfer {
  private static final int CHUNK_BYTES = 4 << 10;
  private static final long PATIENCE_NANOS = 5_000_000_000L;

  private final World world;
  private final MemberLife sender;
  private final SimulatedMember receiver;
  private final long peer;
  private final long term;
  private final SnapshotSource source;
  private final TransferListener listener;
  private long lastWordAt;
  private boolean over;

  SimulatedTransfer(
      World world,
      MemberLife sender,
      long peer,
      long term,
      SnapshotSource source,
      TransferListener listener) {
    this.world = world;
    this.sender = sender;
    this.peer = peer;
    this.receiver = world.find(peer).orElseThrow();
    this.term = term;
    this.source = source;
    this.listener = listener;
  }

  /** A step at the receiver, whose disk may fail. */
  @FunctionalInterface
  private interface Step {
    void run(MemberLife there) throws IOException;
  }

  void begin() {
    world.count("snapshots shipped");
    lastWordAt = world.timeline().now();
    watch();
    atReceiver(
        there -> {
          var position = there.incoming().begin(sender.id(), source.manifest().encode());
          there.hear(this);
          atSender(() -> next(position));
        });
  }

  private void next(ChunkPosition position) {
    if (source.manifest().isEnd(position)) {
      finish();
      return;
    }
    Chunk read;
    try {
      read = source.chunk(position, CHUNK_BYTES);
    } catch (IOException e) {
      end(false, String.valueOf(e.getMessage()));
      return;
    }
    // Frames and their checksum are not simulated: the manifest's checksum must find damage.
    var bytes =
        world
            .network()
            .garbled(sender.id(), receiver.id(), read.bytes().toArray())
            .map(Bytes::wrap)
            .orElse(read.bytes());
    var chunk = new Chunk(position, bytes);
    var following = source.manifest().after(position, bytes.length());
    whileHeard(
        there -> {
          world.isInstalling(receiver);
          there.incoming().accept(chunk);
          atSender(() -> next(following));
        });
  }

  private void finish() {
    whileHeard(
        there -> {
          var descriptor = there.incoming().complete();
          there
              .router()
              .onMessage(new Message.SnapshotArrived(sender.id(), there.id(), term, descriptor));
          atSender(() -> end(true, ""));
        });
  }

  /** As production's transport: only the transfer that began last is accepted. */
  private void whileHeard(Step step) {
    atReceiver(
        there -> {
          if (there.hears(this)) {
            step.run(there);
          } else {
            atSender(() -> end(false, "another snapshot was begun since"));
          }
        });
  }

  private void atReceiver(Step step) {
    if (over) {
      return;
    }
    world
        .network()
        .carryReliably(
            sender.id(),
            receiver.id(),
            new Network.Cargo(Network.Connection.SNAPSHOT, CHUNK_BYTES),
            receiver.actor(),
            () -> world.processOf(peer).ifPresent(there -> there.enter(() -> run(there, step))));
  }

  private void run(MemberLife there, Step step) {
    if (over) {
      return;
    }
    try {
      step.run(there);
    } catch (IOException e) {
      there.incoming().abort();
      atSender(() -> end(false, String.valueOf(e.getMessage())));
    }
  }

  private void atSender(Runnable step) {
    world
        .network()
        .carryReliably(
            receiver.id(),
            sender.id(),
            Network.Cargo.SMALL,
            sender.actor(),
            () ->
                sender.enter(
                    () -> {
                      if (!over) {
                        lastWordAt = world.timeline().now();
                        step.run();
                      }
                    }));
  }

  /** Gives up when no message of the transfer has arrived for a while. */
  private void watch() {
    sender.plan(
        PATIENCE_NANOS,
        () -> {
          if (!over) {
            if (world.timeline().now() - lastWordAt >= PATIENCE_NANOS) {
              end(false, "silence");
            } else {
              watch();
            }
          }
        });
  }

  private void end(boolean delivered, String reason) {
    if (over) {
      return;
    }
    over = true;
    source.close();
    if (delivered) {
      world.count("snapshots delivered");
      listener.delivered();
    } else {
      listener.failed(reason);
    }
  }
}
