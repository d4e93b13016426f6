package dev.keelson.server.replication.exhaustive;

/** What can happen to one member. */
sealed interface Event {

  /** An event that needs no message. The action defines the meaning of the argument. */
  record Acts(Action action, long argument) implements Event {
    @Override
    public String toString() {
      return action.wording.formatted(argument);
    }
  }

  /** A packet arrives, perhaps again. */
  record Receives(Packet packet) implements Event {
    @Override
    public String toString() {
      return "receives " + packet.message();
    }
  }

  /**
   * A member that needs a store has fetched this one from a peer.
   *
   * @param losesPower whether a start is interrupted before it switches to that store
   */
  record Fetches(long member, StoreContent store, boolean losesPower) implements Event {
    @Override
    public String toString() {
      return "fetches a store at " + store.position() + (losesPower ? ", and loses power" : "");
    }
  }

  /** The WAL syncs nothing of this event or of later ones, until it resumes. */
  record WalHangs(Event during) implements Event {
    @Override
    public String toString() {
      return during + ", and its WAL hangs";
    }
  }
}
