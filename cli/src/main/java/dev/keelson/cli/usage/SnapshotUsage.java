package dev.keelson.cli.usage;

import com.google.protobuf.ByteString;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.api.usage.UsageResponse;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.etcd.bolt.BoltException;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.raft.Bytes;
import dev.keelson.server.maintenance.usage.Breakdown;
import dev.keelson.storage.mvcc.VersionSizes;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts a snapshot file of etcd or Keelson as a member would count it after a restore. The file is
 * in revision order, so the keys are sorted in memory. If they do not fit, the file is read once
 * for each range of keys that does.
 */
final class SnapshotUsage {
  private static final int ENTRY_BYTES = 160;
  private static final int GZIP_MAGIC = 0x1f8b;

  private final ByteString prefix;
  private final long maxBytes;
  private final TreeMap<Bytes, Versions> keys = new TreeMap<>();
  private long heldBytes;

  /** The range of keys of the current pass. */
  private Bytes from = Bytes.EMPTY;

  private @Nullable Bytes to;

  private static final class Versions {
    long liveBytes;
    long historyBytes;
    long liveVersion;
  }

  private SnapshotUsage(ByteString prefix, long maxBytes) {
    this.prefix = prefix;
    this.maxBytes = maxBytes;
  }

  /** Reads the file, and keeps about this many bytes of keys in memory. */
  static UsageResponse read(String name, UsageRequest request, long maxBytes) throws CtlException {
    Path file = RawText.path(name);
    try {
      requireUncompressedFile(file, name);
      if (SnapshotDigest.isPresent(Files.size(file))) {
        SnapshotDigest.check(file);
      }
      try (var store = EtcdStore.open(file)) {
        var breakdown = new Breakdown(request);
        new SnapshotUsage(request.getPrefix(), maxBytes).count(store, breakdown);
        return breakdown.finish().setRevision(store.revision()).build();
      }
    } catch (BoltException e) {
      throw failure(
          name, "it is corrupt or not a snapshot (%s: %s)".formatted(e.place(), e.reason()));
    } catch (AccessDeniedException e) {
      throw failure(name, "permission denied");
    } catch (IOException e) {
      throw failure(name, String.valueOf(e.getMessage()));
    }
  }

  private static void requireUncompressedFile(Path file, String name)
      throws IOException, CtlException {
    if (!Files.exists(file)) {
      throw failure(name, "no such file");
    }
    if (!Files.isRegularFile(file)) {
      throw failure(name, "it is not a regular file; create one with keelson snapshot save");
    }
    try (var in = Files.newInputStream(file)) {
      if ((in.read() << Byte.SIZE | in.read()) == GZIP_MAGIC) {
        throw failure(name, "it is compressed; decompress it with gunzip first");
      }
    }
  }

  private static CtlException failure(String name, String cause) {
    return CtlException.failed(Escaped.line("failed to read snapshot " + name + ": " + cause));
  }

  private void count(EtcdStore store, Breakdown breakdown) throws IOException {
    while (true) {
      store.changes(this::take);
      keys.forEach(
          (key, versions) -> {
            breakdown.count(key, versions.liveBytes, versions.liveVersion, false);
            breakdown.count(key, versions.historyBytes, 0, false);
          });
      if (to == null) {
        return;
      }
      from = to;
      to = null;
      keys.clear();
      heldBytes = 0;
    }
  }

  private void take(StoredChange change) {
    var stored = change.keyValue();
    if (!stored.getKey().startsWith(prefix)) {
      return;
    }
    var key = Bytes.wrap(stored.getKey().toByteArray());
    if (key.compareTo(from) < 0 || (to != null && key.compareTo(to) >= 0)) {
      return;
    }
    int before = keys.size();
    var versions = keys.computeIfAbsent(key, _ -> new Versions());
    heldBytes += keys.size() > before ? ENTRY_BYTES + key.length() : 0;
    versions.historyBytes += versions.liveBytes;
    if (change.delete()) {
      versions.historyBytes += VersionSizes.ofDelete(key.length());
      versions.liveBytes = 0;
      versions.liveVersion = 0;
    } else {
      versions.liveBytes = VersionSizes.ofPut(key.length(), stored.getSerializedSize());
      versions.liveVersion = Math.max(1, stored.getVersion());
    }
    while (heldBytes > maxBytes && keys.size() > 1) {
      to = keys.pollLastEntry().getKey();
      heldBytes -= ENTRY_BYTES + to.length();
    }
  }
}
