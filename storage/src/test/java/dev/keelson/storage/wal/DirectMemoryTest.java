package dev.keelson.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.DiskFile;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ForwardingDisk;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.raft.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An old direct buffer is freed only by a full garbage collection, which it does not trigger. */
class DirectMemoryTest {
  private static final WalConfig CONFIG = WalConfig.DEFAULT.withSegmentBytes(1 << 20);

  @TempDir private Path directory;

  private final Set<ByteBuffer> buffers = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Disk disk =
      new ForwardingDisk(new PosixDisk()) {
        @Override
        public DiskFile open(Path file, Mode mode) throws IOException {
          return new ForwardingFile(super.open(file, mode)) {
            @Override
            public int read(ByteBuffer target, long position) throws IOException {
              buffers.add(target);
              return super.read(target, position);
            }

            @Override
            public void preallocate(ByteBuffer zeros, long position) throws IOException {
              buffers.add(zeros);
              super.preallocate(zeros, position);
            }
          };
        }
      };

  @Test
  void preallocatedSegmentsShareOneBuffer() throws IOException {
    var worker = new ManualWorker();
    try (var segments = new PreparedSegments(disk, directory, CONFIG, _ -> {}, worker)) {
      for (int i = 0; i < 3; i++) {
        segments.expectDemand();
        worker.runAll();
        segments.take().file().close();
      }
    }

    assertThat(buffers).hasSize(1);
  }

  @Test
  void readingAGrowingValueAllocatesNoDirectBuffers() throws IOException {
    var identity = new WalIdentity(1, 1);
    try (var wal = Wal.open(disk, directory, identity, CONFIG)) {
      for (int index = 1; index <= 9; index++) {
        wal.append(List.of(LogEntries.entry(1, index, 300_000 + index)), new HardState(1, 0, 0));
      }
      wal.sync();
    }
    buffers.clear();

    Wal.open(disk, directory, identity, CONFIG).close();

    assertThat(buffers).isNotEmpty().noneMatch(ByteBuffer::isDirect);
  }
}
