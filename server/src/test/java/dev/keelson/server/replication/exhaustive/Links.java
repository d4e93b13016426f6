package dev.keelson.server.replication.exhaustive;

import dev.keelson.api.peer.Ping;
import dev.keelson.raft.Message;
import dev.keelson.server.health.Report;
import dev.keelson.server.replication.transport.PeerTransport;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A member's outgoing links. Each keeps the messages of the last event that used it. Forwarded
 * proposals stay deliverable forever, because a late copy is the risk of resending.
 */
final class Links implements PeerTransport {
  /** A record, so that the order of its packets makes no difference to a fingerprint. */
  private record Link(Set<Packet> packets) {}

  private final Member member;
  private final Map<Long, Link> links = new TreeMap<>();
  private final Set<Long> usedInEvent = new HashSet<>();

  Links(Member member) {
    this.member = member;
  }

  Set<Packet> to(long receiver) {
    var link = links.get(receiver);
    return link == null ? Set.of() : link.packets;
  }

  @Override
  public void send(Message message) {
    var store = member.store;
    switch (message) {
      case Message.ForwardRejected _ -> member.reach(Departure.FORWARD_IS_REFUSED);
      case Message.VoteResponse vote when vote.granted() && store.isStopped() ->
          member.reach(Departure.VOTES_WITHOUT_STORE);
      case Message.AppendAccepted accepted
          when store.isStopped() && accepted.matchIndex() > store.content().position().index() ->
          member.reach(Departure.ACKNOWLEDGES_WITHOUT_STORE);
      default -> {}
    }
    send(new Packet(message, Optional.empty()));
  }

  void send(Packet packet) {
    long receiver = packet.message().to();
    var packets = new LinkedHashSet<>(to(receiver));
    if (!isForward(packet) && usedInEvent.add(receiver)) {
      packets.removeIf(earlier -> !isForward(earlier));
    }
    packets.add(packet);
    links.put(receiver, new Link(packets));
  }

  private static boolean isForward(Packet packet) {
    return packet.message() instanceof Message.ForwardProposals;
  }

  /** Whether the member has forwarded a proposal in an earlier term than this one. */
  boolean hasForwardBefore(long term) {
    return links.values().stream()
        .flatMap(link -> link.packets.stream())
        .anyMatch(packet -> isForward(packet) && packet.message().term() < term);
  }

  void endEvent() {
    usedInEvent.clear();
  }

  @Override
  public boolean isConnected(long peer, Duration atLeast) {
    return true;
  }

  @Override
  public Optional<Report> reportOf(long peer) {
    return Optional.empty();
  }

  @Override
  public void report(Ping own) {}

  @Override
  public void requestReports() {}

  @Override
  public void suspendReplication(boolean suspended) {}

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
