package dev.keelson.server.backup;

import dev.keelson.etcd.store.StoredChange;
import java.io.IOException;

/** Checks that changes can be one history: in their order, and each as its key says. */
public final class HistoryOrder {
  private final String name;
  private final long revision;

  /** The newest change so far; revision 1 is the empty store. */
  private long main = 1;

  private long sub;

  /**
   * Of a store.
   *
   * @param name for messages
   * @param revision of the store, which no change exceeds
   */
  public HistoryOrder(String name, long revision) {
    this.name = name;
    this.revision = revision;
  }

  /** Checks the next change. */
  public void check(StoredChange change) throws IOException {
    boolean next = change.main() > main || (change.main() == main && change.sub() > sub);
    if (change.main() < 2 || !next || change.sub() > Integer.MAX_VALUE) {
      throw broken(change.main(), "change " + change.sub() + " is out of order");
    }
    if (change.main() > revision) {
      throw broken(change.main(), "it follows the last revision, " + revision);
    }
    if (!change.delete() && change.keyValue().getModRevision() != change.main()) {
      throw broken(
          change.main(),
          "a key has the modification revision " + change.keyValue().getModRevision());
    }
    main = change.main();
    sub = change.sub();
  }

  private IOException broken(long at, String reason) {
    return new IOException("%s: revision %d: %s".formatted(name, at, reason));
  }
}
