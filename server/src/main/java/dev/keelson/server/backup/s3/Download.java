package dev.keelson.server.backup.s3;

import dev.keelson.machine.time.Clock;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The content of an object. If the connection breaks, the rest is requested again. */
final class Download extends InputStream {
  /** Attempts in a row that bring no new byte. */
  private static final int MAX_ATTEMPTS = 4;

  private static final int PARTIAL_CONTENT = 206;

  /** A download fails once it has waited this long, plus the time for its bytes at 10 KB/s. */
  private static final long SPARE_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final long NANOS_PER_BYTE = 100_000;

  private final String name;
  private final Clock clock;
  private final Request request;
  private final GetObjectResponse object;
  private final long size;
  private ResponseInputStream<GetObjectResponse> body;
  private long position;
  private long waitedNanos;

  /** Bytes to discard, from a server that ignores ranges. */
  private long repeated;

  /** Requests the object. */
  @FunctionalInterface
  interface Request {
    ResponseInputStream<GetObjectResponse> send(Consumer<GetObjectRequest.Builder> options)
        throws IOException;
  }

  /** Decides the size of the object, from the length that the response states. */
  @FunctionalInterface
  interface Size {
    long of(@Nullable Long stated) throws IOException;
  }

  /**
   * Starts the download.
   *
   * @param name for messages
   */
  Download(String name, Clock clock, Size size, Request request) throws IOException {
    this.name = name;
    this.clock = clock;
    this.request = request;
    this.body = request.send(unused -> {});
    this.object = body.response();
    try {
      this.size = size.of(object.contentLength());
      requireRange();
    } catch (IOException e) {
      body.abort();
      throw e;
    }
  }

  @Override
  public int read() throws IOException {
    var one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    if (length == 0 || position == size) {
      return length == 0 ? 0 : -1;
    }
    for (int attempt = 1; ; attempt++) {
      try {
        return readBody(target, from, (int) Math.min(length, size - position));
      } catch (IOException | RuntimeException e) {
        body.abort();
        if (attempt == MAX_ATTEMPTS || isTooSlow()) {
          throw new IOException(
              "%s: the download failed %d times after byte %d: %s"
                  .formatted(name, attempt, position, e.getMessage()),
              e);
        }
        resume();
      }
    }
  }

  private int readBody(byte[] target, int from, int length) throws IOException {
    while (!isTooSlow()) {
      long start = clock.nanoTime();
      int count;
      try {
        count = body.read(target, from, repeated > 0 ? (int) Math.min(length, repeated) : length);
      } finally {
        waitedNanos += clock.nanoTime() - start;
      }
      if (count < 0) {
        throw new EOFException("the connection was closed");
      }
      if (repeated == 0) {
        position += count;
        return count;
      }
      repeated -= count;
    }
    throw new IOException("the server is too slow");
  }

  private boolean isTooSlow() {
    return (waitedNanos - SPARE_NANOS) / NANOS_PER_BYTE > position;
  }

  private void resume() throws IOException {
    long start = clock.nanoTime();
    body = request.send(rest -> rest.range("bytes=" + position + "-"));
    waitedNanos += clock.nanoTime() - start;
    try {
      if (!Objects.equals(body.response().eTag(), object.eTag())) {
        throw new IOException(name + ": the object was replaced during the download");
      }
      requireRange();
    } catch (IOException e) {
      body.abort();
      throw e;
    }
    repeated = body.response().contentRange() == null ? position : 0;
  }

  /** A range may end early, because the rest is then requested again. */
  private void requireRange() throws IOException {
    String range = body.response().contentRange();
    if (range == null
        ? body.response().sdkHttpResponse().statusCode() == PARTIAL_CONTENT
        : !range.matches("bytes " + position + "-\\d+/(\\*|" + size + ")")) {
      throw new IOException(
          "%s: expected the bytes from %d of %d, but received the range %s"
              .formatted(name, position, size, range));
    }
  }

  @Override
  public void close() throws IOException {
    if (position == size) {
      body.close();
    } else {
      body.abort();
    }
  }
}
