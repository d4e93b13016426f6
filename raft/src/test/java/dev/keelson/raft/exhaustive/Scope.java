package dev.keelson.raft.exhaustive;

import java.util.List;

/**
 * The bounds of an exploration, for all members together. Everything else is free: the order of
 * events, and which messages are lost, late or duplicated.
 *
 * @param elections the number of candidacies, in whatever term
 * @param commands of clients, beside the entry with which each leader begins
 * @param restarts the number of power failures
 */
record Scope(int elections, int commands, int restarts) {

  /** What remains of the scope for members in this state. */
  Scope after(List<Moment> members) {
    int stood = 0;
    int asked = 0;
    int restarted = 0;
    for (var member : members) {
      stood += member.chronicle().elections();
      asked += member.chronicle().commands();
      restarted += member.chronicle().restartCount();
    }
    return new Scope(elections - stood, commands - asked, restarts - restarted);
  }

  boolean allows(Event event) {
    return switch (event) {
      case Event.Arrives _ -> true;
      case Event.HearsNothing() -> elections > 0;
      case Event.IsAsked() -> commands > 0;
      case Event.Restarts() -> restarts > 0;
      case Event.IsCutOff(var during) -> restarts > 0 && allows(during);
    };
  }
}
