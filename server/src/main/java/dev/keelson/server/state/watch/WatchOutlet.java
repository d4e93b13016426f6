package dev.keelson.server.state.watch;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.List;
import java.util.Optional;

/** Receives the deliveries of one stream. Called on the hub's thread; must not block. */
public interface WatchOutlet {
  /**
   * Adds deliveries to those of earlier calls. Once they are sent, {@link WatchStream#taken} must
   * be called.
   *
   * @param deliveries owned by the outlet from now on; may be empty
   * @param handled requests of the client that the hub has handled since the last call
   */
  void deliver(List<Delivery> deliveries, int handled);

  /**
   * The hub has closed the stream, because its client stopped reading and other streams need the
   * memory. The outlet must drop what it holds and end the call so that the client notices.
   */
  void evicted();

  /** The hub has closed the stream, because it failed to read events from the store. */
  void failed(RuntimeException cause);

  /** Why the client may no longer read these keys. Asked before each delivery of events (W7). */
  default Optional<EtcdError> refusal(KeyRange range) {
    return Optional.empty();
  }

  /** Whose stream it is. */
  default Client client() {
    return Client.LOCAL;
  }
}
