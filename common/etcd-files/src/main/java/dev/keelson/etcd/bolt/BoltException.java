package dev.keelson.etcd.bolt;

import java.io.IOException;
import java.nio.file.Path;

/** A file that cannot be read as a database: it is damaged, cut or something else. */
public final class BoltException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String place;
  private final String reason;

  /**
   * Names the place and the reason in the message.
   *
   * @param place where in the file, such as {@code page 7} or {@code bucket "key"}
   */
  public BoltException(Path file, String place, String reason) {
    super(file + ": " + place + ": " + reason);
    this.place = place;
    this.reason = reason;
  }

  public String place() {
    return place;
  }

  public String reason() {
    return reason;
  }
}
