package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.Hello;
import dev.keelson.server.datadir.PeerIncarnations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;

/**
 * Remembers peers that call for the first time, away from the event loop: it waits for the disk.
 */
record FirstContacts(PeerIncarnations disks, Executor diskThread, TransportContext context) {
  /**
   * Remembers the caller's disk.
   *
   * @param then runs on the event loop afterwards; the caller is to be judged again
   */
  void make(Hello hello, Runnable then) {
    diskThread.execute(
        () -> {
          try {
            disks.remember(hello.getFromMember(), hello.getIncarnation());
          } catch (IOException e) {
            throw new UncheckedIOException(e); // ends the member
          }
          context.onLoop(then);
        });
  }
}
