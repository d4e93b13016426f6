package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.Hello;
import dev.keelson.server.cluster.MemberTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Addresses that callers claim by a change of the members that this member has not applied. A
 * lagging member needs them to answer a leader that was added or moved while it was away. Anybody
 * could make such a claim, so it counts only while the listener finds it credible. Belongs to the
 * event loop.
 */
final class PeerClaims {
  /** Far above the changes that a member can miss; beyond it the oldest claim is dropped. */
  private static final int MAX_CLAIMS = 32;

  private final Supplier<PeerListener> listener;
  private final Runnable changed;
  private final SequencedMap<Long, Claim> claims = new LinkedHashMap<>();

  /**
   * Where a caller says that it is.
   *
   * @param version of the members that it knows: once we know them too, our table decides
   */
  record Claim(List<String> peerUrls, long version) {}

  PeerClaims(Supplier<PeerListener> listener, Runnable changed) {
    this.listener = listener;
    this.changed = changed;
  }

  void add(Hello hello) {
    var claim = new Claim(List.copyOf(hello.getPeerUrlsList()), hello.getMembersVersion());
    claims.putLast(hello.getFromMember(), claim);
    if (claims.size() > MAX_CLAIMS) {
      claims.pollFirstEntry();
    }
    changed.run();
  }

  void remove(long peer) {
    if (claims.remove(peer) != null) {
      changed.run();
    }
  }

  /** Whether the peer has a claim that the table has not settled, credible or not. */
  boolean isOpen(long peer) {
    return claims.containsKey(peer);
  }

  /** The claims that count now, by id. Forgets those that the table has settled. */
  Map<Long, Claim> credible(MemberTable table) {
    claims
        .entrySet()
        .removeIf(
            one -> one.getValue().version <= table.version() || table.isRemoved(one.getKey()));
    return claims.entrySet().stream()
        .filter(one -> listener.get().mayKnowMore(one.getKey(), one.getValue().version))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
