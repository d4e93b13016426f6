package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.Hello;
import dev.keelson.api.peer.Refusal;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.cluster.Returning;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the caller on one connection is the member that it claims to be (TL-member). Ids and
 * incarnations are no secrets, so only the certificate can show that.
 */
record CallerCheck(TransportContext context, Optional<X509Certificate> certificate) {
  /** For a hello that the handshake accepts; empty if the caller is welcome. */
  Optional<Refusal> judge(Hello hello, MemberTable members) {
    long from = hello.getFromMember();
    boolean isCredible = context.listener().mayKnowMore(from, hello.getMembersVersion());
    var known = members.find(from);
    if (known.isEmpty() && !isCredible) {
      return Optional.of(Handshake.unknownSender(from, members));
    }
    var fault = known.isEmpty() ? faultAtClaimedUrls(hello) : faultAs(known.get());
    if (fault.isPresent() && isCredible && Handshake.hasMoved(hello, members)) {
      fault = faultAtClaimedUrls(hello);
    }
    return fault.map(
        text ->
            Refusal.newBuilder()
                .setReason(Refusal.Reason.UNKNOWN_SENDER)
                .setDetail(
                    ("the caller cannot be member %s: %s; if the member has moved, run keelson"
                         + " member update; if it connects with a separate certificate, allow that"
                         + " with --peer-cert-allowed-cn")
                        .formatted(Handshake.label(from, members), text))
                .build());
  }

  /** Why the caller cannot be the member that it says it was; empty if it can. */
  Optional<String> faultAsFormer(Returning process, MemberTable members) {
    return members.members().stream()
        .filter(process::wasFormerly)
        .map(this::faultAs)
        .flatMap(Optional::stream)
        .findFirst();
  }

  /** Why the caller cannot be at the URLs that it names; empty if it can. */
  Optional<String> faultAtClaimedUrls(Hello hello) {
    return fault(hello.getPeerUrlsList());
  }

  /** A member without an https URL need not have a certificate for its host. */
  private Optional<String> faultAs(Member member) {
    return PeerUrl.anySecure(member.peerUrls()) ? fault(member.peerUrls()) : Optional.empty();
  }

  private Optional<String> fault(List<String> urls) {
    var tls = context.config().tls();
    if (certificate.isEmpty() || tls.isEmpty()) {
      return Optional.empty();
    }
    var own = context.members().get().find(context.self().memberId());
    var ownUrls = own.map(Member::peerUrls).orElse(List.of());
    return tls.get().refusalAsMember(certificate.get(), hosts(urls), hosts(ownUrls));
  }

  private static List<String> hosts(List<String> urls) {
    return urls.stream()
        .map(PeerUrl::parse)
        .flatMap(Optional::stream)
        .map(PeerUrl::serverName)
        .toList();
  }
}
