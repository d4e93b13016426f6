package dev.keelson.storage.wal;

import java.io.IOException;
import java.nio.file.Path;

/** The reason why a log is refused. The log was not changed. */
public abstract sealed class WalException extends IOException {
  private static final long serialVersionUID = 1;

  private WalException(String message) {
    super(message);
  }

  /** Data that was durable cannot be read any more (DK-torn). */
  public static final class Corrupt extends WalException {
    private static final long serialVersionUID = 1;

    Corrupt(Path file, long offset, String found) {
      super(file + " is corrupt at offset " + offset + ": " + found);
    }
  }

  /** A segment in the middle or at the end is missing. */
  public static final class SegmentMissing extends WalException {
    private static final long serialVersionUID = 1;

    /** The directory exists, and has no segments. */
    public SegmentMissing(Path directory) {
      this(directory, 1, "the directory has no segments");
    }

    SegmentMissing(Path directory, long sequence, String witness) {
      super(
          String.format("WAL segment %016x is missing from %s: %s", sequence, directory, witness));
    }
  }

  /** A segment was renamed, copied or duplicated. */
  public static final class SegmentMisplaced extends WalException {
    private static final long serialVersionUID = 1;

    SegmentMisplaced(Path file, String found) {
      super(file + " is misplaced or was renamed: " + found);
    }
  }

  /** The log belongs to another cluster or member. */
  public static final class Foreign extends WalException {
    private static final long serialVersionUID = 1;

    private final long foundMemberId;

    Foreign(Path file, WalIdentity expected, WalIdentity found) {
      super(
          file
              + " belongs to "
              + found
              + ", but this is "
              + expected
              + ". Start with the data directory of this member, or with an empty one.");
      this.foundMemberId = found.memberId();
    }

    /** The member that wrote the log. */
    public long foundMemberId() {
      return foundMemberId;
    }
  }

  /** The log has another format version. */
  public static final class UnknownVersion extends WalException {
    private static final long serialVersionUID = 1;

    UnknownVersion(Path file, int version, int known) {
      super(
          file
              + " has WAL format "
              + Integer.toUnsignedString(version)
              + ", but this version reads format "
              + known
              + ". Start the version that wrote it.");
    }
  }
}
