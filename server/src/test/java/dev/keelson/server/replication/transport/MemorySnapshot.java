package dev.keelson.server.replication.transport;

import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.storage.snapshot.ChunkPosition;
import dev.keelson.storage.snapshot.SnapshotManifest;
import dev.keelson.storage.snapshot.SnapshotSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** Files of random bytes. */
final class MemorySnapshot implements SnapshotSource {
  static final SnapshotDescriptor DESCRIPTOR =
      new SnapshotDescriptor(new LogPosition(3, 77), Configuration.ofVoters(Set.of(1L, 2L)));

  final AtomicLong bytesRead = new AtomicLong();
  final AtomicInteger closes = new AtomicInteger();
  private final List<Bytes> files;
  private final SnapshotManifest manifest;
  private volatile int damagedFile = -1;
  private volatile int lostFile = -1;

  MemorySnapshot(long seed, int... sizes) {
    var random = new SeededRandom(seed);
    files = IntStream.of(sizes).mapToObj(size -> Bytes.wrap(random.nextBytes(size))).toList();
    manifest =
        new SnapshotManifest(
            DESCRIPTOR,
            1,
            IntStream.range(0, sizes.length).mapToObj(i -> entry(i, files.get(i))).toList());
  }

  private static SnapshotManifest.Entry entry(int index, Bytes file) {
    return new SnapshotManifest.Entry("file-" + index, file.length(), checksum(file.toArray()));
  }

  static int checksum(byte[] bytes) {
    var checksum = new CRC32C();
    checksum.update(bytes);
    return (int) checksum.getValue();
  }

  /** From now on the file is not what the manifest says. */
  void damage(int file) {
    damagedFile = file;
  }

  /** From now on the file cannot be read. */
  void lose(int file) {
    lostFile = file;
  }

  List<Bytes> files() {
    return files;
  }

  @Override
  public SnapshotManifest manifest() {
    return manifest;
  }

  @Override
  public void read(ChunkPosition position, ByteBuffer into) throws IOException {
    int file = position.fileIndex();
    int offset = (int) position.offset();
    if (file == lostFile) {
      throw new IOException("input/output error");
    }
    int length = into.remaining();
    bytesRead.addAndGet(length);
    byte[] bytes = files.get(file).slice(offset, offset + length).toArray();
    if (file == damagedFile) {
      bytes[0] ^= 1;
    }
    into.put(bytes);
  }

  @Override
  public void close() {
    closes.incrementAndGet();
  }
}
