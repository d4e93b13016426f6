package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.machine.disk.StoredFiles;
import dev.keelson.machine.work.ThreadPool;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;

/**
 * A snapshot that is being received. It has its name only once it is whole and on disk: its last 32
 * bytes are the SHA-256 of those before.
 */
final class SnapshotFile implements Closeable {
  private static final int HASH_BYTES = 32;

  /**
   * Of so much the disk begins to write while more is received. A member on the same disk waits for
   * that with its own syncs: of eight times as much, its slowest puts took three times as long.
   */
  private static final long SYNC_BYTES = 4 << 20;

  /** The kernel takes large writes of whole pages at half the cost of those of one message. */
  private static final int WRITE_BYTES = 256 << 10;

  private final Path target;
  private final Path part;
  private final FileChannel channel;
  private final MessageDigest digest;
  private CompletableFuture<Void> syncing = CompletableFuture.completedFuture(null);
  private long unsynced;

  /** What is not written yet: at least the last bytes so far, which may be the hash. */
  private final byte[] pending = new byte[WRITE_BYTES + HASH_BYTES];

  private int pendingBytes;

  SnapshotFile(Path target) throws IOException {
    if (Files.isDirectory(target)) {
      throw new IOException("could not save the snapshot as " + target + ": it is a directory");
    }
    this.target = target;
    this.part = target.resolveSibling(target.getFileName() + ".part");
    this.digest = sha256();
    this.channel = open(part);
  }

  private static FileChannel open(Path part) throws IOException {
    var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    boolean posix = part.getFileSystem().supportedFileAttributeViews().contains("posix");
    try {
      boolean _ = Files.deleteIfExists(part);
      // Passwords and all other data are in it.
      return posix
          ? FileChannel.open(
              part,
              options,
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
          : FileChannel.open(part, options);
    } catch (FileSystemException e) {
      String why =
          e instanceof NoSuchFileException
              ? "no such file or directory"
              : e instanceof AccessDeniedException
                  ? "permission denied"
                  : String.valueOf(e.getReason()).toLowerCase(Locale.ROOT);
      throw new IOException("could not open " + part + " (open " + part + ": " + why + ")", e);
    }
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every JDK has it
    }
  }

  void write(ByteString bytes) throws IOException {
    var rest = bytes.asReadOnlyByteBuffer();
    while (rest.hasRemaining()) {
      int taken = Math.min(rest.remaining(), pending.length - pendingBytes);
      rest.get(pending, pendingBytes, taken);
      pendingBytes += taken;
      if (pendingBytes == pending.length) {
        digest.update(pending, 0, WRITE_BYTES);
        writePending(WRITE_BYTES);
      }
    }
  }

  private void writePending(int bytes) throws IOException {
    try {
      var buffer = ByteBuffer.wrap(pending, 0, bytes);
      while (buffer.hasRemaining()) {
        int _ = channel.write(buffer);
      }
    } catch (IOException e) {
      throw new IOException("could not write " + part + " (" + e.getMessage() + ")", e);
    }
    pendingBytes -= bytes;
    System.arraycopy(pending, bytes, pending, 0, pendingBytes);
    unsynced += bytes;
    if (unsynced >= SYNC_BYTES && syncing.isDone()) {
      unsynced = 0;
      syncing = syncing.thenRunAsync(this::syncSoFar, SnapshotFile::inBackground);
    }
  }

  private static void inBackground(Runnable sync) {
    try {
      ThreadPool.startDaemon("snapshot-sync", sync);
    } catch (RejectedExecutionException e) { // no thread can start now
      sync.run();
    }
  }

  /** Only ahead of time: the last sync tells whether the disk has all. */
  private void syncSoFar() {
    try {
      channel.force(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Checks the hash, and gives the file its name. */
  void finish() throws IOException {
    int data = Math.max(0, pendingBytes - HASH_BYTES);
    digest.update(pending, 0, data);
    if (!Arrays.equals(digest.digest(), Arrays.copyOfRange(pending, data, pendingBytes))) {
      throw new IOException(
          "could not write snapshot: the SHA-256 checksum does not match the received data");
    }
    writePending(pendingBytes);
    try {
      var _ = syncing.join();
    } catch (CompletionException e) {
      // A later sync does not tell of what an earlier one has failed to write.
      throw new IOException("could not write " + part + " (" + e.getCause() + ")", e);
    }
    channel.force(true);
    channel.close();
    Path _ = Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
    Path folder = target.toAbsolutePath().getParent();
    if (folder != null) {
      try (var directory = FileChannel.open(folder)) {
        directory.force(true);
      } catch (IOException e) {
        // Some network file systems refuse it. The file is synced, and etcdctl syncs nothing else.
        if (!StoredFiles.isRefusedSync(e)) {
          throw new IOException(
              "could not sync %s (%s): a crash may lose %s"
                  .formatted(folder, e.getMessage(), target),
              e);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
    boolean _ = Files.deleteIfExists(part);
  }
}
