package dev.keelson.server.admin;

import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.tls.TlsContexts;
import java.time.Duration;
import java.util.Optional;

/** Reads the member table over the peer protocol, which needs neither a user nor a quorum. */
public final class PeerMembers {
  private PeerMembers() {}

  /** Whether the member responds at a peer URL without TLS, and has a leader. */
  public static boolean hasLeader(Member member, long clusterId, Duration timeout) {
    var probe = Optional.of(MemberQuery.leaderProbe(member.peerUrls()));
    return member.peerUrls().stream()
        .flatMap(url -> MemberQuery.ask(url, probe, timeout, Optional.empty()).stream())
        .anyMatch(
            response ->
                response.members().clusterId() == clusterId
                    && response.by() == member.id()
                    && response.hasLeader());
  }

  /** Empty if the member at this peer URL does not respond in time. */
  public static Optional<MemberTable> query(
      String peerUrl, Duration timeout, Optional<TlsContexts> tls) {
    return MemberQuery.ask(peerUrl, timeout, tls);
  }
}
