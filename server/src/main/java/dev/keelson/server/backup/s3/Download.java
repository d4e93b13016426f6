package dev.keelson.server.backup.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.Consumer;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The content of an object. If the connection breaks, the rest is requested again. */
final class Download extends InputStream {
  /** Attempts in a row that bring no new byte. */
  private static final int MAX_ATTEMPTS = 4;

  private final String name;
  private final Request request;
  private final GetObjectResponse object;
  private ResponseInputStream<GetObjectResponse> body;
  private long position;

  /** Bytes to discard, from a server that ignores ranges. */
  private long repeated;

  /** Requests the object. */
  @FunctionalInterface
  interface Request {
    ResponseInputStream<GetObjectResponse> send(Consumer<GetObjectRequest.Builder> options)
        throws IOException;
  }

  /**
   * Starts the download.
   *
   * @param name for messages
   */
  Download(String name, Request request) throws IOException {
    this.name = name;
    this.request = request;
    this.body = request.send(unused -> {});
    this.object = body.response();
  }

  @Override
  public int read() throws IOException {
    var one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return readBody(target, from, length);
      } catch (IOException | RuntimeException e) {
        body.abort();
        if (attempt == MAX_ATTEMPTS) {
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
    if (isComplete()) {
      return length == 0 ? 0 : -1;
    }
    body.skipNBytes(repeated);
    repeated = 0;
    int count = body.read(target, from, length);
    if (count < 0 && object.contentLength() != null) {
      throw new EOFException("the connection was closed");
    }
    position += Math.max(count, 0);
    return count;
  }

  private boolean isComplete() {
    return Objects.equals(object.contentLength(), position);
  }

  private void resume() throws IOException {
    body = request.send(rest -> rest.range("bytes=" + position + "-"));
    if (!Objects.equals(body.response().eTag(), object.eTag())) {
      body.abort();
      throw new IOException(name + ": the object was replaced during the download");
    }
    repeated = body.response().contentRange() == null ? position : 0;
  }

  @Override
  public void close() throws IOException {
    if (isComplete()) {
      body.close();
    } else {
      body.abort();
    }
  }
}
