package dev.keelson.server.bootstrap;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.StartException;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.maintenance.scrub.DamageFoundException;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.wal.WalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The note in a data directory that its state is not what the cluster made of the log, or not what
 * was written. A member does not start on it again: it would serve wrong answers until that is
 * found the next time.
 */
public final class DivergedMarker {
  private static final String FILE_NAME = MemberDirectory.DIVERGED;
  private static final int MAX_BYTES = 4_096;

  private final Disk disk;
  private final Path directory;

  public DivergedMarker(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /**
   * Whether a failure means that the store is damaged, and will be at the next start. That reads
   * the whole log, and comes upon its damage by itself; of the store it might not.
   */
  public static boolean isCalledForBy(Throwable failure) {
    for (var part = failure; part != null; part = part.getCause()) {
      if (part instanceof EngineException engine && engine.isDamage()) {
        return true;
      }
    }
    return failure instanceof DamageFoundException && !(failure.getCause() instanceof WalException);
  }

  /** Durable when this returns. The first reason stays. */
  public void set(String reason) throws IOException {
    var path = directory.resolve(FILE_NAME);
    if (disk.exists(path)) {
      return;
    }
    try (var file = disk.open(path, Disk.Mode.CREATE)) {
      file.write(ByteBuffer.wrap(reason.getBytes(StandardCharsets.UTF_8)), 0);
      file.syncData();
    }
    disk.syncDirectory(directory);
  }

  /**
   * Nothing, for a directory without the note.
   *
   * @throws CorruptDataException with its reason, and what to do
   */
  void requireNone() throws IOException, StartException {
    var path = directory.resolve(FILE_NAME);
    if (!disk.exists(path)) {
      return;
    }
    var buffer = ByteBuffer.allocate(MAX_BYTES);
    try (var file = disk.open(path, Disk.Mode.READ)) {
      file.read(buffer, 0);
    }
    throw new CorruptDataException(
        "cannot start from the data directory %s: %s"
            .formatted(
                directory,
                new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8)));
  }
}
