package dev.keelson.server.api.service;

import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.etcdserverpb.SnapshotResponse;
import dev.keelson.server.api.http.ApiVersions;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Cuts a file into the messages of a snapshot (MT17, MT18): blobs of one size, each with the number
 * of bytes behind it, and at last the SHA-256 of all.
 */
final class SnapshotBlobs extends OutputStream {
  /** For each message above 32 KiB, Go's gRPC library clears a buffer of 1 MiB. */
  private static final int BLOB_BYTES = 28 << 10;

  private final SnapshotQueue queue;
  private final MessageDigest digest = sha256();
  private long remaining;
  private byte[] blob;
  private int filled;

  /**
   * The messages of one file.
   *
   * @param bytes that will be written
   */
  SnapshotBlobs(long bytes, SnapshotQueue queue) {
    this.remaining = bytes;
    this.queue = queue;
    this.blob = nextBlob();
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every JDK has it
    }
  }

  private byte[] nextBlob() {
    return new byte[(int) Math.min(BLOB_BYTES, remaining)];
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] source, int from, int length) throws IOException {
    int next = from;
    int end = from + length;
    while (next < end) {
      if (remaining == 0) {
        throw new IllegalStateException("the snapshot is larger than its computed size");
      }
      int part = Math.min(end - next, blob.length - filled);
      System.arraycopy(source, next, blob, filled, part);
      next += part;
      filled += part;
      if (filled == blob.length) {
        sendBlob();
      }
    }
  }

  private void sendBlob() throws IOException {
    digest.update(blob);
    remaining -= blob.length;
    send(blob);
    blob = nextBlob();
    filled = 0;
  }

  /** Sends the digest, after all of the file. */
  void finish() throws IOException {
    if (remaining > 0) {
      throw new IllegalStateException("the snapshot is smaller than its computed size");
    }
    send(digest.digest());
  }

  private void send(byte[] bytes) throws IOException {
    queue.add(
        SnapshotResponse.newBuilder()
            .setRemainingBytes(remaining)
            .setVersion(ApiVersions.STORAGE)
            .setBlob(UnsafeByteOperations.unsafeWrap(bytes))
            .build());
  }
}
