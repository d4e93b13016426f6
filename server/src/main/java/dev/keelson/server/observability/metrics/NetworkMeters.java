package dev.keelson.server.observability.metrics;

import dev.keelson.server.replication.transport.DialProblem;
import dev.keelson.server.replication.transport.PeerStats;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/** {@code etcd_network_*}: peers by their ids, and clients as a whole. */
record NetworkMeters(MetricSources sources) {
  private static final List<String> TO = List.of("To");
  private static final List<String> FROM = List.of("From");
  private static final List<String> BOTH = List.of("Local", "Remote");

  void register(MetricFamilies families) {
    families.counters(
        "etcd_network_peer_sent_bytes_total",
        "Bytes sent to each peer.",
        TO,
        each(PeerStats::sentBytes));
    families.counters(
        "etcd_network_peer_received_bytes_total",
        "Bytes received from each peer.",
        FROM,
        each(PeerStats::receivedBytes));
    families.counters(
        "etcd_network_peer_sent_failures_total",
        "Number of messages that could not be sent to each peer.",
        TO,
        each(PeerStats::droppedMessages));
    families.histograms(
        "etcd_network_peer_round_trip_time_seconds",
        "Round-trip time to each peer.",
        TO,
        sink ->
            sources
                .peers()
                .get()
                .forEach(peer -> sink.distribution(peer.roundTrips(), hex(peer.peer()))));
    families.gauges(
        "etcd_network_active_peers",
        "1 if the peer is connected, otherwise 0.",
        BOTH,
        eachPair(peer -> peer.connected() ? 1 : 0));
    families.gauges(
        "etcd_network_known_peers",
        "1 for each other member of the cluster.",
        BOTH,
        eachPair(peer -> 1));
    families.counters(
        "etcd_network_disconnected_peers_total",
        "Number of lost connections to each peer.",
        BOTH,
        eachPair(PeerStats::disconnects));
    families.gauges(
        "keelson_peer_queued_bytes",
        "Bytes queued for sending to each peer.",
        List.of("peer"),
        each(PeerStats::queuedBytes));
    families.gauges(
        "keelson_peer_dial_problem",
        "1 while this member has this problem when it dials the peer, otherwise 0.",
        List.of("peer", "problem"),
        this::dialProblems);
    families.counter(
        "keelson_member_replacements_total",
        "Number of members that this member, as leader, replaced automatically after data"
            + " loss.",
        sources.replacements()::getAsLong);
    var calls = sources.calls();
    families.counter(
        "etcd_network_client_grpc_received_bytes_total",
        "Bytes of gRPC requests received from clients.",
        calls::receivedBytes);
    families.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "Bytes of gRPC responses sent to clients.",
        calls::sentBytes);
  }

  private void dialProblems(MetricFamilies.Sink sink) {
    for (var peer : sources.peers().get()) {
      for (var problem : DialProblem.values()) {
        sink.value(peer.problems().contains(problem) ? 1 : 0, hex(peer.peer()), problem.id());
      }
    }
  }

  private Consumer<MetricFamilies.Sink> each(ToDoubleFunction<PeerStats> number) {
    return sink ->
        sources
            .peers()
            .get()
            .forEach(peer -> sink.value(number.applyAsDouble(peer), hex(peer.peer())));
  }

  private Consumer<MetricFamilies.Sink> eachPair(ToDoubleFunction<PeerStats> number) {
    var local = hex(sources.identity().memberId());
    return sink ->
        sources
            .peers()
            .get()
            .forEach(peer -> sink.value(number.applyAsDouble(peer), local, hex(peer.peer())));
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }
}
