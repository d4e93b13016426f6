package dev.keelson.server.backup;

import dev.keelson.etcd.bolt.OpenFile;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.UnlinkedFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Copies a downloaded or decrypted backup to a private file. The file is unlinked before the first
 * write, so that nothing remains even if the process is killed.
 */
final class TemporaryCopy {
  /** Each chunk is synced, because a WAL sync on the same disk waits for all pending writes. */
  private static final int CHUNK_BYTES = 4 << 20;

  private TemporaryCopy() {}

  /**
   * Reads all of the content.
   *
   * @param name of the original, for messages
   * @throws IOException only if the content cannot be read
   * @throws Scratch.UnusableException if the copy cannot be written
   */
  static OpenFile of(Path name, InputStream content, Disk disk, Path directory) throws IOException {
    FileChannel copy = create(disk, directory);
    try {
      var chunk = new byte[CHUNK_BYTES];
      int length;
      while ((length = content.readNBytes(chunk, 0, chunk.length)) > 0) {
        append(copy, ByteBuffer.wrap(chunk, 0, length), directory);
      }
      return new OpenFile(name, copy);
    } catch (IOException | RuntimeException e) {
      copy.close();
      throw e;
    }
  }

  private static FileChannel create(Disk disk, Path directory) {
    try {
      if (!disk.exists(directory)) {
        disk.createDirectories(directory);
      }
      return UnlinkedFile.create(directory, "keelson-backup");
    } catch (IOException e) {
      throw new Scratch.UnusableException(directory, e);
    }
  }

  private static void append(FileChannel copy, ByteBuffer chunk, Path directory) {
    try {
      while (chunk.hasRemaining()) {
        int unused = copy.write(chunk);
      }
      copy.force(false);
    } catch (IOException e) {
      throw new Scratch.UnusableException(directory, e);
    }
  }
}
