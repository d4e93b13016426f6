package dev.keelson.server;

import dev.keelson.server.maintenance.scrub.DamageFoundException;
import dev.keelson.server.replication.replica.Damage;
import dev.keelson.server.state.apply.DivergedException;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;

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
    private static final int DISK = 70;
    private static final int INTERNAL = 71;
    private static final int DAMAGED = 72;
    private static final int DIVERGED = 73;

    /** Whether the next start verifies the data, and may replace it with that of the peers. */
    public boolean isRepairable() {
      return cause instanceof DamageFoundException || Damage.isRepairable(cause);
    }

    /**
     * The disk failed (DK-stop) or lost something, our state is another (DV-hash), or we are
     * broken.
     */
    @Override
    public int exitCode() {
      if (cause instanceof DivergedException) {
        return DIVERGED;
      }
      if (cause instanceof DamageFoundException) {
        return DAMAGED;
      }
      for (var part = cause; part != null; part = part.getCause()) {
        if (part instanceof EngineException engine && engine.isDamage()) {
          return DAMAGED;
        }
        if (part instanceof IOException || part instanceof EngineException) {
          return DISK;
        }
      }
      return INTERNAL;
    }
  }
}
