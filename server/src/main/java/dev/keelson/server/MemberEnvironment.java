package dev.keelson.server;

import dev.keelson.machine.work.Worker;
import dev.keelson.raft.Consensus;
import dev.keelson.server.bootstrap.MemberEvents;
import dev.keelson.server.bootstrap.MemberLookup;
import dev.keelson.server.bootstrap.StartupContext;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.datadir.PeerIncarnations;
import dev.keelson.server.replication.transport.MemberTransport;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * What surrounds a {@link MemberRuntime}: the real machine and network, or models of them.
 *
 * @param network creates the transport to the peers, once the member's identity is known
 */
public record MemberEnvironment(
    Machine machine,
    Consensus.Factory consensus,
    MemberLookup lookup,
    BiFunction<ServerIdentity, PeerIncarnations, MemberTransport> network,
    MemberEvents events) {

  StartupContext startup() {
    return machine.startupContext(lookup, events);
  }

  MemberEnvironment with(MemberEvents other) {
    return new MemberEnvironment(machine, consensus, lookup, network, other);
  }

  Worker worker(String name) {
    return machine.workers().worker(name);
  }

  /** Reports the failure of the worker with this name. */
  Consumer<Throwable> failureOf(String worker) {
    return cause -> events.memberFailed(worker, cause);
  }
}
