package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.server.support.ShellCommand;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The members of one cluster, each matched with the probe of its process. */
public record ClusterView(long id, List<ExaminedMember> members) {
  /** The clusters whose member list one of the probes has returned. */
  public static List<ClusterView> of(List<Probe> probes) {
    var newestLists = new LinkedHashMap<Long, Probe>();
    probes.stream()
        .filter(probe -> !probe.members().isEmpty())
        .sorted(Comparator.comparingLong(probe -> statusOf(probe).getRaftAppliedIndex()))
        .forEach(probe -> newestLists.put(clusterOf(probe), probe));
    return newestLists.values().stream().map(probe -> of(probe, probes)).toList();
  }

  private static ClusterView of(Probe listing, List<Probe> probes) {
    long id = clusterOf(listing);
    var ours =
        probes.stream()
            .filter(probe -> probe.status().isEmpty() || clusterOf(probe) == id)
            .toList();
    var members = listing.members();
    return new ClusterView(
        id,
        members.stream()
            .map(member -> new ExaminedMember(member, probeOf(member, members, ours)))
            .sorted(Comparator.comparing(ExaminedMember::name))
            .toList());
  }

  /** By its id, or else by its address: a process that lost its data waits there under a new id. */
  private static Optional<Probe> probeOf(Member member, List<Member> all, List<Probe> probes) {
    var byId = probes.stream().filter(probe -> is(probe, member));
    var byAddress =
        probes.stream()
            .filter(probe -> member.getClientURLsList().stream().anyMatch(probe::isAt))
            .filter(probe -> all.stream().noneMatch(other -> is(probe, other)))
            .filter(probe -> probe.status().isEmpty() || probe.isWaiting());
    return Stream.concat(byId, byAddress)
        .min(
            Comparator.comparing((Probe probe) -> probe.status().isEmpty())
                .thenComparing(probe -> !probe.responds()));
  }

  private static boolean is(Probe probe, Member member) {
    return probe.memberId().equals(OptionalLong.of(member.getID()));
  }

  private static StatusResponse statusOf(Probe probe) {
    return probe.status().orElse(StatusResponse.getDefaultInstance());
  }

  private static long clusterOf(Probe probe) {
    return statusOf(probe).getHeader().getClusterId();
  }

  public Stream<Probe> probes() {
    return members.stream().flatMap(member -> member.probe().stream());
  }

  public Stream<StatusResponse> statuses() {
    return probes().flatMap(probe -> probe.status().stream());
  }

  /** The leader of the highest term that a member reports; empty if none is known. */
  Optional<ExaminedMember> leader() {
    return statuses()
        .filter(status -> status.getLeader() != 0)
        .max(Comparator.comparingLong(StatusResponse::getRaftTerm))
        .flatMap(
            status ->
                members.stream()
                    .filter(one -> one.member().getID() == status.getLeader())
                    .findFirst());
  }

  /** Whether a probe is that of a member, or of the same process under another address. */
  boolean covers(Probe other) {
    return probes()
        .anyMatch(
            probe ->
                probe.equals(other)
                    || (probe.memberId().isPresent()
                        && probe.memberId().equals(other.memberId())
                        && probe.isWaiting() == other.isWaiting()));
  }

  /** The endpoints that accept commands, as the value of {@code --endpoints}. */
  String endpoints() {
    String all =
        members.stream()
            .filter(member -> member.votes() && member.serves() && !member.sheds())
            .flatMap(member -> member.probe().stream())
            .map(Probe::endpoint)
            .collect(Collectors.joining(","));
    return all.isEmpty() ? "ENDPOINTS" : all;
  }

  /** A command for this cluster, to be quoted in advice. */
  public String command(ShellCommand command) {
    return command.with("--endpoints=" + endpoints()).inline();
  }

  String command(String name, String... operands) {
    return command(ShellCommand.of(name, operands));
  }
}
