package dev.keelson.server.health;

import dev.keelson.api.peer.Ping;
import java.time.Duration;
import java.util.Optional;

/** What the health policy needs from the peer transport. Thread-safe; no method blocks. */
public interface PeerReports {
  /** Whether the connection to the peer has been open for so long without a break. */
  boolean isConnected(long peer, Duration atLeast);

  /** Sets what this member adds to its responses to pings. */
  void report(Ping own);

  /** Pings all peers now. They are also pinged once a second. */
  void requestReports();

  /** The peer's last response on the current connection. */
  Optional<Report> reportOf(long peer);

  /**
   * Sets whether this member refuses the connections of its peers. It still connects to them, and
   * so receives their reports.
   */
  void suspendReplication(boolean suspended);
}
