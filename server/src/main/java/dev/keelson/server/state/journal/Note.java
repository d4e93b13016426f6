package dev.keelson.server.state.journal;

import dev.keelson.server.state.auth.Client;
import java.time.Instant;

/** When a revision was written, to the millisecond, and by whom. */
public record Note(long revision, Instant time, Writer writer) {
  /** What caused a revision. */
  public sealed interface Writer {}

  /** A request of this client. */
  public record ByClient(Client client) implements Writer {}

  /** The expiry of this lease. */
  public record ByExpiry(long leaseId) implements Writer {}
}
