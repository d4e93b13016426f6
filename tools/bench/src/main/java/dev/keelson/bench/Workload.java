package dev.keelson.bench;

import com.google.protobuf.Message;

/**
 * Chooses requests and evaluates answers. Each event loop has its own, so it needs no locks.
 * Clients are numbered from 0 over the whole run.
 */
interface Workload {
  /** A request with its method. */
  record Request(Call call, Message message) {}

  /** The meaning of an answer without an error. */
  enum Outcome {
    DONE,
    /** A read that found no key. */
    MISS,
    /** A guarded put whose guard was false. */
    CONFLICT
  }

  /** Whether there is nothing to send, for now or for good; most loads always have something. */
  default boolean exhausted() {
    return false;
  }

  Request next(int client);

  default Outcome judge(int client, Message response) {
    return Outcome.DONE;
  }

  /** The request of this client failed or timed out: its effect is unknown. */
  default void failed(int client) {}
}
