package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.disk.Disk;
import java.io.IOException;

/**
 * The engine could not read or write. After a failed write or flush the member must stop: what
 * reached the disk is unknown.
 */
public final class EngineException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private enum Kind {
    DAMAGE,
    READ_ERROR,
    OTHER
  }

  private final Kind kind;

  public EngineException(String message, Throwable cause) {
    this(message, cause, cause instanceof Disk.ReadException ? Kind.READ_ERROR : Kind.OTHER);
  }

  public EngineException(String message) {
    super(message);
    this.kind = Kind.OTHER;
  }

  private EngineException(String message, Throwable cause, Kind kind) {
    super(message, cause);
    this.kind = kind;
  }

  static EngineException damaged(String message, Throwable cause) {
    return new EngineException(message, cause, Kind.DAMAGE);
  }

  public static EngineException damaged(String message) {
    return damaged(message, new IOException(message));
  }

  static EngineException unreadable(String message, Throwable cause) {
    return new EngineException(message, cause, Kind.READ_ERROR);
  }

  public static EngineException unreadable(String message) {
    return unreadable(message, new IOException(message));
  }

  /** Whether the disk has failed to open, stat or read a file. That may be temporary. */
  public boolean isReadError() {
    return kind == Kind.READ_ERROR;
  }

  /** Whether files are missing or damaged: another start would not help. */
  public boolean isDamage() {
    return kind == Kind.DAMAGE;
  }
}
