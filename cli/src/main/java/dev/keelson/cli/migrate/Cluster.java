package dev.keelson.cli.migrate;

import dev.keelson.etcd.store.StoreState;
import io.grpc.MethodDescriptor;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The calls to one of the two clusters. Their failures are {@link CallFailedException}s. */
public interface Cluster {
  /** Reads the latest state. */
  <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request);

  /** Makes a change, which is sent at most once. */
  <Q, R> CompletableFuture<R> change(MethodDescriptor<Q, R> method, Q request);

  /** All changes from this revision on. */
  ChangeFeed changes(long from);

  /** Renews leases. Returns their TTL in seconds, which is 0 for those that are gone. */
  Map<Long, Long> renew(Collection<Long> leases) throws InterruptedException;

  /** Reads the users from a new snapshot, because no other call returns their password hashes. */
  StoreState snapshotState() throws InterruptedException, MigrationException;

  /** The command that clears this cluster's alarms, to be quoted in a message. */
  String disarmCommand();
}
