package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.cli.ctl.PortProbe;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The voters of the old cluster, with the addresses at which they responded before the cut-over. A
 * refused connection shows that a member has stopped only at such an address: an advertised URL
 * like {@code localhost} may lead elsewhere from this machine.
 *
 * @param voters including those that did not respond
 */
record OldMembers(long clusterId, int voters, List<Found> found) {
  /**
   * One member.
   *
   * @param peerUrl empty if this machine cannot connect to it
   */
  record Found(String clientUrl, String peerUrl) {}

  /** What is known about a member or the cluster, from least to most. */
  enum State {
    RUNNING,
    UNKNOWN,
    /** It accepts no new clients, but may still serve their open streams for some seconds. */
    CLOSING,
    STOPPED
  }

  OldMembers {
    found = List.copyOf(found);
  }

  /** Finds the members, and fails unless they are a majority. */
  static OldMembers find(Cluster source, Addresses addresses, Cluster target)
      throws InterruptedException, MigrationException {
    long clusterId = Calls.await(Calls.header(source)).getClusterId();
    var voters = Calls.members(source).stream().filter(member -> !member.getIsLearner()).toList();
    var ofTarget =
        Calls.members(target).stream()
            .flatMap(member -> member.getPeerURLsList().stream())
            .toList();
    // Advertised URLs come first, because a named endpoint may be a load balancer.
    var urls =
        Stream.concat(
                voters.stream().flatMap(member -> member.getClientURLsList().stream()),
                addresses.endpoints().stream())
            .distinct()
            .toList();
    var urlsById = new HashMap<Long, String>();
    for (String url : urls) {
      if (urlsById.size() < voters.size() && addresses.probe(url) == PortProbe.OPEN) {
        addresses.memberAt(url, clusterId).ifPresent(id -> urlsById.putIfAbsent(id, url));
      }
    }
    var found = new ArrayList<Found>();
    for (Member voter : voters) {
      String url = urlsById.get(voter.getID());
      if (url != null) {
        var peerUrls = voter.getPeerURLsList().stream().filter(peer -> !ofTarget.contains(peer));
        var open = peerUrls.filter(peer -> addresses.probe(peer) == PortProbe.OPEN).findFirst();
        found.add(new Found(url, open.orElse("")));
      }
    }
    if (found.size() <= voters.size() / 2) {
      throw new MigrationException(
          ("cannot cut over: only %d of the old cluster's %d voters accept a direct connection, and"
               + " a majority must, so that their stop can be confirmed. List the address of each"
               + " member in --endpoints")
              .formatted(found.size(), voters.size()));
    }
    return new OldMembers(clusterId, voters.size(), found);
  }

  /** The cluster is {@link State#CLOSING} also while a minority is unaccounted for. */
  State state(Addresses addresses) {
    var states = found.stream().map(member -> state(member, addresses)).toList();
    if (states.contains(State.RUNNING)) {
      return State.RUNNING;
    }
    if (states.stream().filter(state -> state == State.STOPPED).count() == voters) {
      return State.STOPPED;
    }
    return states.stream().filter(state -> state != State.UNKNOWN).count() > voters / 2
        ? State.CLOSING
        : State.UNKNOWN;
  }

  /** Whether so many members refuse connections that the others are no majority. */
  boolean lacksQuorum(Addresses addresses) {
    long stopped =
        found.stream()
            .map(member -> state(member, addresses))
            .filter(state -> state == State.STOPPED || state == State.CLOSING)
            .count();
    return stopped > 0 && voters - stopped <= voters / 2;
  }

  /** A member that shuts down closes its client port first, and its peer port last. */
  private State state(Found member, Addresses addresses) {
    var peer = member.peerUrl.isEmpty() ? PortProbe.UNKNOWN : addresses.probe(member.peerUrl);
    if (peer == PortProbe.OPEN) {
      return State.RUNNING;
    }
    var client = addresses.probe(member.clientUrl);
    if (client == PortProbe.UNKNOWN) {
      return State.UNKNOWN;
    }
    if (client == PortProbe.OPEN && !addresses.isOtherCluster(member.clientUrl, clusterId)) {
      return State.RUNNING;
    }
    return peer == PortProbe.REFUSED ? State.STOPPED : State.CLOSING;
  }

  OldMembers notStopped(Addresses addresses) {
    return new OldMembers(
        clusterId,
        voters,
        found.stream().filter(member -> state(member, addresses) != State.STOPPED).toList());
  }

  String clientUrls() {
    return found.stream().map(Found::clientUrl).collect(Collectors.joining(", "));
  }
}
