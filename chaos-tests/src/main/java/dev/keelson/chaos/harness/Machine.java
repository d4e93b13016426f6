package dev.keelson.chaos.harness;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Controls one member's syncs and wall clock through a library that is loaded before the C library.
 * Both sides use one file: a value written here takes effect with the next call, and stays over
 * restarts.
 */
final class Machine implements AutoCloseable {
  private static final int SHIFT = 0;
  private static final int DELAY = 8;
  private static final int WRONG_TIMES = 16;
  private static final int SLOW_SYNCS = 24;
  private static final int WAL_HANGS = 32;
  private static final int BYTES = 40;

  private final Path library;
  private final Path file;
  private final FileChannel channel;

  private Machine(Path library, Path file, FileChannel channel) {
    this.library = library;
    this.file = file;
    this.channel = channel;
  }

  /** Compiles the library; empty if this machine has no suitable C compiler. */
  static Optional<Path> library(Path directory) throws IOException {
    Path library = directory.resolve("machine.so");
    var compiler = new ArrayList<>(List.of("cc", "-O2", "-shared", "-fPIC", "-o", "" + library));
    for (String name : List.of("machine.c", "unsynced.c")) {
      Path source = directory.resolve(name);
      try (InputStream code = Machine.class.getResourceAsStream(name)) {
        Files.copy(Objects.requireNonNull(code), source);
      }
      compiler.add(source.toString());
    }
    return Commands.succeeds(compiler) ? Optional.of(library) : Optional.empty();
  }

  /**
   * A machine without faults.
   *
   * @param file to create for the exchange with the library
   */
  static Machine of(Path library, Path file) throws IOException {
    var channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    channel.write(ByteBuffer.allocate(BYTES), 0);
    // A member in a container runs as another user.
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
    return new Machine(library, file, channel);
  }

  /** The directory of the library and the file. */
  Path directory() {
    return requireNonNull(file.getParent());
  }

  /** Environment variables for a member's process. */
  Map<String, String> variables() {
    return Map.of("LD_PRELOAD", library.toString(), "MACHINE_FILE", file.toString());
  }

  void shiftClock(Duration by) {
    write(SHIFT, by.toNanos());
  }

  void slowSyncs(Duration by) {
    write(DELAY, by.toNanos());
  }

  void hangWal(boolean hangs) {
    write(WAL_HANGS, hangs ? 1 : 0);
  }

  long wrongTimes() {
    return read(WRONG_TIMES);
  }

  long slowSyncs() {
    return read(SLOW_SYNCS);
  }

  private void write(int at, long value) {
    try {
      channel.write(number().putLong(value).flip(), at);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private long read(int at) {
    try {
      var number = number();
      channel.read(number, at);
      return number.flip().getLong();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ByteBuffer number() {
    return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
