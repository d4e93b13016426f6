package dev.keelson.server.replication.transport;

import java.util.Locale;

/** Why this member cannot dial a peer, or only slowly. */
public enum DialProblem {
  /** The peer connects to this member, but does not answer at its URL. */
  BLOCKED,
  /** The host name in its URL does not resolve. */
  UNRESOLVED,
  /** The lookup of that name is slow. */
  SLOW_LOOKUP;

  /** As in metrics. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
