package dev.keelson.storage.snapshot;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Where a member's store lives:
 *
 * <pre>
 * CURRENT          names the live store
 * store-7/         the live store
 * incoming/        a snapshot on its way in; incoming.manifest says which
 * checkpoint-3/    a snapshot on its way out
 * </pre>
 *
 * <p>Which store is live changes by the replacement of one small file: a crash leaves the old store
 * or the new one, whole. One owner; the directory is locked by the member.
 */
public final class StateDirectory {
  private static final String CURRENT = "CURRENT";
  private static final String STORE = "store-";
  private static final String INCOMING = "incoming";
  private static final String CHECKPOINT = "checkpoint-";
  private static final String DIVERGED = "diverged";

  private final Disk disk;
  private final Path root;
  private volatile long live;
  private long checkpoints;

  private StateDirectory(Disk disk, Path root, long live) {
    this.disk = disk;
    this.root = root;
    this.live = live;
  }

  /**
   * Opens the directory, makes it if there is none, and clears away what a crash left half done.
   *
   * @throws SnapshotException if a store is there but nothing says that it is the live one, or the
   *     live one is gone
   */
  public static StateDirectory open(Disk disk, Path root) throws IOException {
    DataDirectoryLock.createDurably(disk, root);
    Path current = root.resolve(CURRENT);
    var state =
        exists(disk, root)
            ? new StateDirectory(disk, root, readCurrent(disk, current))
            : create(disk, root);
    // The process before us may have died between the switch and the sync: what we trust from now
    // on must not be undone by a loss of power.
    disk.syncDirectory(root);
    if (!disk.exists(state.live())) {
      throw new SnapshotException(state.live() + " is missing");
    }
    state.deleteLeftovers();
    return state;
  }

  /** Opens a directory whose store is unusable, only to install another one. */
  public static StateDirectory openForRepair(Disk disk, Path root) throws IOException {
    DataDirectoryLock.createDurably(disk, root);
    long newest =
        disk.list(root).stream()
            .filter(name -> name.matches(STORE + "[0-9]{1,18}"))
            .mapToLong(name -> Long.parseLong(name.substring(STORE.length())))
            .max()
            .orElse(0);
    return new StateDirectory(disk, root, newest);
  }

  /** Renames the live store so that no installation deletes it, and returns its new path. */
  public Path keepAsDiverged() throws IOException {
    Path kept = root.resolve(DIVERGED);
    if (disk.exists(live())) {
      disk.deleteTree(kept);
      disk.rename(live(), kept);
    }
    return kept;
  }

  /**
   * Where the store of a member is that does not run; changes nothing.
   *
   * @throws SnapshotException if none is there
   */
  public static Path find(Disk disk, Path root) throws IOException {
    Path current = root.resolve(CURRENT);
    if (!disk.exists(current)) {
      throw new SnapshotException(current + " is missing");
    }
    Path live = new StateDirectory(disk, root, readCurrent(disk, current)).live();
    if (!disk.exists(live)) {
      throw new SnapshotException(live + " is missing");
    }
    return live;
  }

  /**
   * Whether a store was ever created here; changes nothing.
   *
   * @throws SnapshotException if a store is there but nothing says that it is the live one
   */
  public static boolean exists(Disk disk, Path root) throws IOException {
    if (disk.exists(root.resolve(CURRENT))) {
      return true;
    }
    for (String name : disk.list(root)) {
      if (name.startsWith(STORE) && !disk.list(root.resolve(name)).isEmpty()) {
        throw new SnapshotException(
            root.resolve(CURRENT) + " is missing, but " + name + " holds a store");
      }
    }
    return false;
  }

  /** The size of the largest store here, whether or not it is intact. */
  public static long storeBytes(Disk disk, Path root) throws IOException {
    long largest = 0;
    for (String store : disk.list(root).stream().filter(name -> name.startsWith(STORE)).toList()) {
      long bytes = 0;
      for (String name : disk.list(root.resolve(store))) {
        bytes += SnapshotFiles.size(disk, root.resolve(store).resolve(name));
      }
      largest = Math.max(largest, bytes);
    }
    return largest;
  }

  private static StateDirectory create(Disk disk, Path root) throws IOException {
    var state = new StateDirectory(disk, root, 1);
    // The directory first: a name in CURRENT always has one.
    DataDirectoryLock.createDurably(disk, state.live());
    state.writeCurrent(1);
    return state;
  }

  /** Where the live store's engine keeps its files. */
  public Path live() {
    return root.resolve(STORE + live);
  }

  /**
   * Takes a snapshot in: starts on it, or goes on with it if a part of the same one is here.
   *
   * @throws SnapshotException if the manifest is not valid
   */
  public SnapshotReceiver receive(Bytes encodedManifest) throws IOException {
    return SnapshotReceiver.open(disk, root, INCOMING, encodedManifest);
  }

  /** Forgets a snapshot that was received, in part or whole. */
  public void deleteIncoming() throws IOException {
    disk.deleteTree(root.resolve(INCOMING));
    SnapshotFiles.deleteFile(disk, root.resolve(INCOMING + SnapshotReceiver.MANIFEST));
  }

  /**
   * The same, if it brings nothing beyond this index.
   *
   * @return false if nothing was deleted
   */
  public boolean deleteIncomingUpTo(long index) throws IOException {
    Path list = root.resolve(INCOMING + SnapshotReceiver.MANIFEST);
    boolean isThere = disk.exists(list) || disk.exists(root.resolve(INCOMING));
    if (!isThere || indexOf(list) > index) {
      return false;
    }
    deleteIncoming();
    return true;
  }

  /** 0 if the list is lost or damaged: then its files are of no use. */
  private long indexOf(Path list) throws IOException {
    if (!disk.exists(list)) {
      return 0;
    }
    try {
      var manifest = SnapshotManifest.decode(Bytes.wrap(SnapshotFiles.read(disk, list)));
      return manifest.descriptor().position().index();
    } catch (SnapshotException e) {
      return 0;
    }
  }

  /** The received files are about to change, so no transfer may continue with them. */
  public void detachIncoming() throws IOException {
    SnapshotFiles.deleteFile(disk, root.resolve(INCOMING + SnapshotReceiver.MANIFEST));
  }

  /** A directory for the next {@link Checkpoint}, which makes it. */
  public Path newCheckpoint() {
    checkpoints++;
    return root.resolve(CHECKPOINT + checkpoints);
  }

  /** Puts a received snapshot in the place of the live store; see {@link SnapshotInstaller}. */
  public void switchTo(ReceivedSnapshot snapshot) throws IOException {
    long next = live + 1;
    Path store = root.resolve(STORE + next);
    disk.deleteTree(store);
    disk.rename(snapshot.files(), store);
    disk.syncDirectory(root);
    writeCurrent(next);
    live = next;
    disk.pin(store);
  }

  /** Deletes all that is neither live nor on its way in. */
  void deleteLeftovers() throws IOException {
    String liveName = STORE + live;
    for (String name : disk.list(root)) {
      if ((name.startsWith(STORE) && !name.equals(liveName)) || name.startsWith(CHECKPOINT)) {
        disk.deleteTree(root.resolve(name));
      } else if (name.endsWith(".new")) {
        disk.delete(root.resolve(name));
      }
    }
  }

  private void writeCurrent(long number) throws IOException {
    String name = STORE + number;
    byte[] line = (name + " " + checksum(name) + "\n").getBytes(StandardCharsets.US_ASCII);
    SnapshotFiles.replace(disk, root, CURRENT, line);
  }

  private static long readCurrent(Disk disk, Path current) throws IOException {
    String text = new String(SnapshotFiles.read(disk, current), StandardCharsets.US_ASCII);
    List<String> words = List.of(text.strip().split(" ", -1));
    if (words.size() != 2
        || !words.get(0).matches(STORE + "[0-9]{1,18}")
        || !words.get(1).equals(checksum(words.get(0)))) {
      throw new SnapshotException(current + " is corrupt");
    }
    return Long.parseLong(words.get(0).substring(STORE.length()));
  }

  private static String checksum(String name) {
    var crc = new CRC32C();
    crc.update(name.getBytes(StandardCharsets.US_ASCII));
    return Long.toHexString(crc.getValue());
  }
}
