package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.SnapshotResponse;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.server.config.BackupLocation.Bucket;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** {@code snapshot save}: copies a member's keys into a file, from which a cluster can begin. */
public final class SnapshotSaveCommand implements CtlCommand {
  public static final Duration NO_LIMIT = Duration.ofDays(365);

  /** Messages of up to 32 KiB that may come while others are written. */
  private static final int MESSAGES_AHEAD = 64;

  @Override
  public String name() {
    return "snapshot save";
  }

  @Override
  public String synopsis() {
    return "FILE";
  }

  @Override
  public String summary() {
    return "save a snapshot of a member's data to a file";
  }

  @Override
  public List<Format> formats() {
    return Definition.ANY;
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String name = arguments.onlyWord("snapshot save expects one argument <filename>");
    List<String> endpoints = session.settings().endpoints();
    if (endpoints.size() != 1) {
      throw new CtlException(
          CtlException.INTERRUPTED,
          "snapshot must be requested to one selected node, not multiple ["
              + String.join(" ", endpoints)
              + "]");
    }
    // A large store takes longer than any default.
    boolean limited = arguments.isGiven("command-timeout");
    Duration limit = limited ? session.settings().commandTimeout() : NO_LIMIT;
    String version = save(target(name), limit, session);
    session.out().line("Snapshot saved at " + name);
    if (!version.isEmpty()) {
      session.out().line("Server version " + version);
    }
    return 0;
  }

  /** Checks the text first, because a path drops repeated and trailing slashes. */
  private static Path target(String name) throws CtlException {
    String failure = "could not save the snapshot as " + name;
    if (Bucket.isMeant(name)) {
      throw new CtlException(
          CtlException.INTERRUPTED,
          failure + ": only local files are supported. Save a file, then upload it");
    }
    if (name.endsWith("/")) {
      throw new CtlException(
          CtlException.INTERRUPTED, failure + ": a file name must not end with a slash");
    }
    return RawText.path(name);
  }

  /** Returns the member's version, if it tells one. */
  public static String save(Path target, Duration limit, Session session) throws CtlException {
    try (var file = new SnapshotFile(target);
        var progress = progress(session);
        var stream =
            Stream.local(
                session.client().raw(), MaintenanceGrpc.getSnapshotMethod(), MESSAGES_AHEAD)) {
      stream.sendLast(SnapshotRequest.getDefaultInstance());
      String version = receive(stream, file, progress, System.nanoTime() + limit.toNanos());
      file.finish();
      return version;
    } catch (Stream.Ended e) {
      throw failure(e.status(), session);
    } catch (IOException e) {
      throw new CtlException(CtlException.INTERRUPTED, String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      throw new CtlException(CtlException.INTERRUPTED, "interrupted");
    }
  }

  /** etcdctl shows none. */
  private static ProgressLine progress(Session session) {
    return new ProgressLine(
        session.call().isEtcdctl() ? Optional.empty() : session.terminal().screen(),
        System.nanoTime());
  }

  private static String receive(
      Stream<SnapshotRequest, SnapshotResponse> stream,
      SnapshotFile file,
      ProgressLine progress,
      long end)
      throws CtlException, IOException, InterruptedException, Stream.Ended {
    String version = "";
    try {
      while (true) {
        long left = Math.max(0, end - System.nanoTime());
        SnapshotResponse part =
            stream
                .next(Duration.ofNanos(left))
                .orElseThrow(() -> new CtlException(CtlException.INTERRUPTED, Failures.TOO_LATE));
        version = version.isEmpty() ? part.getVersion() : version;
        file.write(part.getBlob());
        progress.received(part.getBlob().size(), part.getRemainingBytes(), System.nanoTime());
      }
    } catch (Stream.Ended e) {
      if (e.status().isOk()) {
        return version;
      }
      throw e;
    }
  }

  private static CtlException failure(Status status, Session session) {
    try {
      session.requireReachable();
    } catch (CtlException e) {
      return new CtlException(CtlException.INTERRUPTED, e.line());
    }
    return new CtlException(
        CtlException.INTERRUPTED, Failures.line(session.call().program(), status));
  }
}
