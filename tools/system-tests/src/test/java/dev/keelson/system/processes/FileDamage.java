package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Random;

/** What a disk can do to a file. */
enum FileDamage {
  BIT,
  ZEROED_SECTOR,
  GARBLED_SECTOR,
  TRUNCATION,
  DELETION,
  /** Needs {@link #compileFailingReads}, and lasts until the file is written again. */
  READ_ERROR;

  /** A member treats a read error as corruption after this time. */
  static final Duration LASTING = Duration.ofMinutes(2);

  static final FileTime UNREADABLE = FileTime.fromMillis(1_000);

  /** A library that fails the reads of every file whose modification time is 1 s. */
  private static final String FAILING_READS =
      """
      #include <errno.h>
      #include <sys/stat.h>
      #include <sys/syscall.h>
      long syscall(long number, ...);
      static int fails(int fd) {
        struct stat file;
        return fstat(fd, &file) == 0 && file.st_mtime == 1 && (errno = EIO);
      }
      long pread(int fd, void *to, long bytes, long at) {
        return fails(fd) ? -1 : syscall(SYS_pread64, fd, to, bytes, at);
      }
      long pread64(int fd, void *to, long bytes, long at) { return pread(fd, to, bytes, at); }
      """;

  private static final int SECTOR_BYTES = 512;

  /** Returns the library to preload for {@link #READ_ERROR}. */
  static Path compileFailingReads(Path directory) throws IOException, InterruptedException {
    Files.writeString(directory.resolve("reads.c"), FAILING_READS);
    var compiler = new ProcessBuilder("cc", "-shared", "-fPIC", "-o", "reads.so", "reads.c");
    assertThat(compiler.directory(directory.toFile()).start().waitFor()).isZero();
    return directory.resolve("reads.so");
  }

  /** Hits the written part of the file, and in half of the cases its end. */
  void apply(Path path, Random random) throws IOException {
    byte[] content = Files.readAllBytes(path);
    int end = Math.max(1, endOf(content));
    int at = end - 1 - random.nextInt(random.nextBoolean() ? end : Math.min(end, 200));
    int start = at / SECTOR_BYTES * SECTOR_BYTES;
    var sector = new byte[Math.min(SECTOR_BYTES, content.length - start)];
    try (var file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      switch (this) {
        case BIT ->
            file.write(
                ByteBuffer.wrap(
                    new byte[] {(byte) (content[at] ^ (1 << random.nextInt(Byte.SIZE)))}),
                at);
        case ZEROED_SECTOR -> file.write(ByteBuffer.wrap(sector), start);
        case GARBLED_SECTOR -> {
          random.nextBytes(sector);
          file.write(ByteBuffer.wrap(sector), start);
        }
        case TRUNCATION -> file.truncate(at);
        case DELETION -> Files.delete(path);
        case READ_ERROR -> Files.setLastModifiedTime(path, UNREADABLE);
      }
    }
  }

  /** WAL segments are filled with zeros in advance. */
  static int endOf(byte[] content) {
    int end = content.length;
    while (end > 0 && content[end - 1] == 0) {
      end--;
    }
    return end;
  }
}
