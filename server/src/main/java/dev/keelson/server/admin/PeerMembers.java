package dev.keelson.server.admin;

import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.tls.TlsContexts;
import java.time.Duration;
import java.util.Optional;

/** Reads the member table over the peer protocol, which needs neither a user nor a quorum. */
public final class PeerMembers {
  private final MemberQuery query;

  /** Reuse the instance for retries, so that it logs each TLS failure only once. */
  public PeerMembers(Optional<TlsContexts> tls) {
    query = new MemberQuery(tls);
  }

  /** Whether the member responds at a peer URL without TLS, and has a leader. */
  public static boolean hasLeader(Member member, long clusterId, Duration timeout) {
    var probe = Optional.of(MemberQuery.leaderProbe(member.peerUrls()));
    return member.peerUrls().stream()
        .flatMap(url -> new MemberQuery(Optional.empty()).ask(url, probe, timeout).stream())
        .anyMatch(
            response ->
                response.members().clusterId() == clusterId
                    && response.by() == member.id()
                    && response.hasLeader());
  }

  /** Empty if the member at this peer URL does not respond in time. */
  public Optional<MemberTable> query(String peerUrl, Duration timeout) {
    return query.ask(peerUrl, timeout);
  }
}
