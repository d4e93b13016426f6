package dev.keelson.server.replication.transport;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.storage.snapshot.Chunk;
import dev.keelson.storage.snapshot.ChunkPosition;
import dev.keelson.storage.snapshot.SnapshotManifest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps what arrives, and checks it against the manifest. Its state belongs to the sink's thread.
 */
final class MemorySink implements SnapshotSink {
  /** What was called, chunks left out. */
  final List<String> calls = new CopyOnWriteArrayList<>();

  final List<String> threads = new CopyOnWriteArrayList<>();
  final AtomicLong acceptedBytes = new AtomicLong();
  final CountDownLatch gate;
  volatile boolean full;
  volatile List<Bytes> completed = List.of();
  private Optional<SnapshotManifest> manifest = Optional.empty();
  private final List<ByteArrayOutputStream> files = new ArrayList<>();

  MemorySink() {
    this(new CountDownLatch(0));
  }

  /** Takes no chunk before the gate is open. */
  MemorySink(CountDownLatch gate) {
    this.gate = gate;
  }

  @Override
  public ChunkPosition begin(long from, Bytes offered) throws IOException {
    var wanted = Optional.of(SnapshotManifest.decode(offered));
    if (!wanted.equals(manifest)) {
      manifest = wanted;
      files.clear();
      expected().forEach(_ -> files.add(new ByteArrayOutputStream()));
    }
    boolean again = files.stream().anyMatch(file -> file.size() > 0);
    calls.add("begin from " + from + (again ? " again" : ""));
    for (int i = 0; i < files.size(); i++) {
      if (files.get(i).size() < expected().get(i).size()) {
        return new ChunkPosition(i, files.get(i).size());
      }
    }
    return new ChunkPosition(files.size(), 0);
  }

  @Override
  public void accept(Chunk chunk) throws IOException {
    threads.add(Thread.currentThread().getName());
    awaitGate();
    if (full) {
      throw new IOException("no space left on device");
    }
    var file = files.get(chunk.position().fileIndex());
    if (chunk.position().offset() != file.size()) {
      throw new IOException("a gap before " + chunk.position());
    }
    file.writeBytes(chunk.bytes().toArray());
    acceptedBytes.addAndGet(chunk.bytes().length());
  }

  @Override
  public SnapshotDescriptor complete() throws IOException {
    calls.add("complete");
    for (int i = 0; i < files.size(); i++) {
      byte[] file = files.get(i).toByteArray();
      var entry = expected().get(i);
      if (file.length != entry.size() || MemorySnapshot.checksum(file) != entry.checksum()) {
        throw new IOException("file " + i + " is not what the manifest says");
      }
    }
    completed = files.stream().map(file -> Bytes.wrap(file.toByteArray())).toList();
    return manifest.orElseThrow().descriptor();
  }

  @Override
  public void abort() {
    calls.add("abort");
    manifest = Optional.empty();
    files.clear();
  }

  private void awaitGate() {
    try {
      gate.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<SnapshotManifest.Entry> expected() {
    return manifest.orElseThrow().files();
  }
}
