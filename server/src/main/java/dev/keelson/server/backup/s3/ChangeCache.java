package dev.keelson.server.backup.s3;

import dev.keelson.machine.disk.StoredFiles;
import dev.keelson.machine.disk.UnlinkedFile;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.backup.BackupPlace;
import dev.keelson.server.backup.Scratch;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Downloads change files for a command, ahead of their reader and in parallel ("keelson-s3-fetch").
 * It keeps them in a private temporary file, because a restore reads each file twice. Used by one
 * thread.
 */
final class ChangeCache implements AutoCloseable {
  private static final int PARALLEL = 32;
  private static final long MAX_PENDING_BYTES = 16 << 20;
  private static final long MAX_KEPT_BYTES = 4L << 30;

  private final Source source;
  private final ExecutorService threads =
      ThreadPool.of(
          PARALLEL, PARALLEL, Thread.ofPlatform().name("keelson-s3-fetch").daemon().factory());
  private final Map<String, Long> sizes = new HashMap<>();
  private final Map<String, Future<byte[]>> pending = new HashMap<>();
  private final Map<String, Extent> kept = new HashMap<>();
  private @Nullable FileChannel file;
  private long limit = MAX_KEPT_BYTES;

  /** Downloads an object. Thread-safe. */
  @FunctionalInterface
  interface Source {
    InputStream open(String name) throws IOException;
  }

  private record Extent(long offset, int length) {}

  ChangeCache(Source source) {
    this.source = source;
  }

  void listed(BackupPlace.Stored object) {
    if (!object.name().contains(S3Bucket.BACKUP_PREFIX) && object.bytes() <= MAX_PENDING_BYTES) {
      sizes.put(object.name(), object.bytes());
    }
  }

  /** Starts the first of these downloads, after those that are no longer expected have finished. */
  void readAhead(Stream<String> names) {
    var window = new LinkedHashSet<String>();
    long bytes = 0;
    for (String name : names.limit(PARALLEL).filter(sizes::containsKey).toList()) {
      bytes += sizes.getOrDefault(name, 0L);
      if (bytes <= MAX_PENDING_BYTES && !kept.containsKey(name)) {
        window.add(name);
      }
    }
    for (String name : List.copyOf(pending.keySet())) {
      if (!window.contains(name)) {
        try {
          var unused = take(name);
        } catch (IOException e) {
          // A reader that needs the object requests it again.
        }
      }
    }
    window.forEach(name -> pending.computeIfAbsent(name, this::start));
  }

  InputStream read(String name) throws IOException {
    var extent = kept.get(name);
    if (extent == null || file == null) {
      return sizes.containsKey(name) ? new ByteArrayInputStream(take(name)) : source.open(name);
    }
    return new ByteArrayInputStream(
        Channels.newInputStream(file.position(extent.offset)).readNBytes(extent.length));
  }

  private Future<byte[]> start(String name) {
    var download =
        new FutureTask<>(
            () -> {
              try (var in = source.open(name)) {
                return in.readAllBytes();
              }
            });
    try {
      threads.execute(download);
    } catch (RejectedExecutionException e) { // no thread can start now
      download.run();
    }
    return download;
  }

  private byte[] take(String name) throws IOException {
    try {
      byte[] content = pending.computeIfAbsent(name, this::start).get();
      keep(name, content);
      return content;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      pending.remove(name);
    }
  }

  /** Without temporary disk space, objects are downloaded again. */
  private void keep(String name, byte[] content) {
    try {
      if (file == null && limit > 0) {
        limit = Math.min(limit, StoredFiles.usableBytes(Scratch.path()) / 4);
        file = UnlinkedFile.create(Scratch.path(), "keelson-changes");
      }
      if (file != null && file.size() + content.length <= limit) {
        var extent = new Extent(file.size(), content.length);
        Channels.newOutputStream(file.position(extent.offset)).write(content);
        kept.put(name, extent);
      }
    } catch (IOException e) {
      limit = 0;
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      // The file is unlinked, and no longer needed.
    }
  }
}
