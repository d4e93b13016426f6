package dev.keelson.server.backup.s3;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.utils.Md5Utils;

/** An object that is sent in parts, so that one part is in memory. It is there once finished. */
final class Upload extends OutputStream {
  /** S3 takes no more than 10,000, and none below 5 MiB but the last one. */
  private static final int MOST_PARTS = 9_000;

  private static final int LEAST_PART_BYTES = 8 << 20;

  private final S3Client client;
  private final String bucket;
  private final String key;
  private final byte[] buffer;
  private final List<CompletedPart> parts = new ArrayList<>();
  private int filled;

  /** Empty before the first part is sent, and once all is done. */
  private Optional<String> id = Optional.empty();

  /**
   * Begins an object.
   *
   * @param bytes of the whole
   */
  Upload(S3Client client, String bucket, String key, long bytes) {
    this.client = client;
    this.bucket = bucket;
    this.key = key;
    long part = Math.max(LEAST_PART_BYTES, bytes / MOST_PARTS + 1);
    this.buffer = new byte[Math.toIntExact(Math.min(part, bytes))];
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] source, int from, int length) {
    int next = from;
    int end = from + length;
    while (next < end) {
      if (filled == buffer.length) {
        sendPart();
      }
      int count = Math.min(end - next, buffer.length - filled);
      System.arraycopy(source, next, buffer, filled, count);
      filled += count;
      next += count;
    }
  }

  private void sendPart() {
    if (id.isEmpty()) {
      id =
          Optional.of(
              client.createMultipartUpload(request -> request.bucket(bucket).key(key)).uploadId());
    }
    int number = parts.size() + 1;
    String upload = id.get();
    var sent =
        client.uploadPart(
            request ->
                request
                    .bucket(bucket)
                    .key(key)
                    .uploadId(upload)
                    .partNumber(number)
                    .contentMD5(md5()),
            content());
    parts.add(CompletedPart.builder().partNumber(number).eTag(sent.eTag()).build());
    filled = 0;
  }

  /** A bucket with Object Lock refuses uploads without a checksum. All servers know this one. */
  private String md5() {
    return Md5Utils.md5AsBase64(filled == buffer.length ? buffer : Arrays.copyOf(buffer, filled));
  }

  private RequestBody content() {
    return RequestBody.fromByteBuffer(java.nio.ByteBuffer.wrap(buffer, 0, filled));
  }

  /** Sends the rest. */
  void finish() {
    if (id.isEmpty()) {
      var unused =
          client.putObject(request -> request.bucket(bucket).key(key).contentMD5(md5()), content());
      return;
    }
    sendPart();
    String upload = id.get();
    var unused =
        client.completeMultipartUpload(
            request ->
                request
                    .bucket(bucket)
                    .key(key)
                    .uploadId(upload)
                    .multipartUpload(all -> all.parts(parts)));
    id = Optional.empty();
  }

  /** Gives up what was not finished: its parts would be kept, and paid for, for ever. */
  @Override
  public void close() {
    id.ifPresent(
        upload -> {
          var unused =
              client.abortMultipartUpload(
                  request -> request.bucket(bucket).key(key).uploadId(upload));
        });
  }
}
