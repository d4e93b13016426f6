package dev.keelson.server;

import dev.keelson.server.health.StorageError;

/** How a member came to its end. */
public sealed interface MemberStop {
  /** What the process ends with. */
  int exitCode();

  /** It was asked to. */
  record Closed() implements MemberStop {
    @Override
    public int exitCode() {
      return 0;
    }
  }

  /** The cluster has removed it, for ever: its data is of no more use (MB12). */
  record Removed() implements MemberStop {
    @Override
    public int exitCode() {
      return 0;
    }
  }

  /**
   * Its data is not what the cluster expects of this member, so it must not act (MB-id).
   *
   * @param detail the cause and the remedy, for the operator
   * @param restartHeals whether its next start moves the data aside and rejoins
   */
  record Replaced(String detail, boolean restartHeals) implements MemberStop {
    private static final int REPLACED = 72;
    private static final int START_AGAIN = 1;

    @Override
    public int exitCode() {
      return restartHeals ? START_AGAIN : REPLACED;
    }
  }

  /** It started from other data than its peers; an operator must choose which data to keep. */
  record OtherData(String reason) implements MemberStop {
    private static final int WRONG_DATA = 72;

    @Override
    public int exitCode() {
      return WRONG_DATA;
    }
  }

  /**
   * A thread could not go on; the member stopped rather than continue with state it cannot trust.
   */
  record Failed(String thread, Throwable cause) implements MemberStop {
    /** Whether another start can continue, by reading again or with the help of the peers. */
    public boolean isRepairable() {
      var error = StorageError.of(cause);
      return error.isBadFile() || error == StorageError.INCONSISTENT;
    }

    @Override
    public int exitCode() {
      return StorageError.of(cause).exitCode();
    }
  }
}
