package dev.keelson.server.api.audit;

import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.config.LogSetting;
import dev.keelson.server.state.auth.Client;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Selects the calls that are audited, and queues their lines. Thread-safe. */
public final class AuditLog implements CallAudit, AutoCloseable {
  private static final long MAX_QUEUED_BYTES = 4 << 20;

  private final AuditedReads reads;
  private final String member;
  private final LongSupplier epochMillis;
  private final AuditQueue queue;

  AuditLog(
      AuditOutput output,
      List<String> readPrefixes,
      String member,
      LongSupplier epochMillis,
      Thread.UncaughtExceptionHandler bugs) {
    this.reads = new AuditedReads(readPrefixes);
    this.member = member;
    this.epochMillis = epochMillis;
    this.queue =
        new AuditQueue(
            output, MAX_QUEUED_BYTES, lost -> line("lost").lost(lost).toBytes(), epochMillis, bugs);
  }

  /**
   * Opens the output.
   *
   * @param member the name in each line
   * @throws IOException with a message for the operator
   */
  public static AuditLog open(
      LogSetting.Audit setting,
      String member,
      LongSupplier epochMillis,
      Thread.UncaughtExceptionHandler bugs)
      throws IOException {
    var output = AuditOutput.standardOutput();
    if (setting.file().isPresent()) {
      try {
        output = AuditFile.open(setting.file().get());
      } catch (IOException e) {
        throw new IOException(
            "failed to open --audit-log %s for writing: %s"
                .formatted(setting.file().get(), reasonOf(e)),
            e);
      }
    }
    return new AuditLog(output, setting.readPrefixes(), member, epochMillis, bugs);
  }

  private static String reasonOf(IOException failure) {
    return switch (failure) {
      case NoSuchFileException unused -> "its directory does not exist";
      case AccessDeniedException unused -> "permission denied";
      case FileSystemException known when known.getReason() != null -> known.getReason();
      default -> failure.toString();
    };
  }

  @Override
  public void ended(
      String method, Supplier<Client> client, Object request, Object response, Status status) {
    var event = Event.of(method, request);
    // Clients end watches and keepalives by cancelling them.
    boolean failed = !status.isOk() && status.getCode() != Status.Code.CANCELLED;
    if (event.isAlwaysLogged() || failed || (event == Event.READ && reads.covers(request))) {
      var line = line(event.label()).call(method, client.get(), request, response, status);
      queue.offer(line.toBytes(), event.isAlwaysLogged() && !failed);
    }
  }

  private AuditLine line(String event) {
    return new AuditLine(epochMillis.getAsLong(), member, event);
  }

  /** Lines that the output has accepted, without the reports of lost lines. */
  public long written() {
    return queue.written();
  }

  /** Lines that were dropped, because the queue was full or the output failed. */
  public long lost() {
    return queue.lost();
  }

  /** When a line was last dropped; 0 if none was. */
  public long lastLossEpochSeconds() {
    return queue.lastLossMillis() / 1_000;
  }

  @Override
  public void close() {
    queue.close();
  }
}
