package dev.keelson.cli.pod;

import dev.keelson.server.cluster.ClusterBirth;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The addresses of a StatefulSet's pods, and the IDs of the clusters that they can form.
 *
 * <p>Pod 0 creates every cluster, with its generation in the bootstrap token. The cluster ID
 * therefore records which restore the data comes from, on every volume and in every response.
 *
 * @param template the peer URL, with {@code {}} in place of the ordinal
 */
record Pods(String template) {
  static final int MAX_PODS = 9;
  static final int MAX_GENERATION = 999;

  /** The generation of an empty volume, or of a cluster that these pods did not create. */
  static final int NONE = -1;

  String peerUrl(int ordinal) {
    return template.replace("{}", Integer.toString(ordinal));
  }

  String host(int ordinal) {
    return URI.create(peerUrl(ordinal)).getHost();
  }

  /** Empty for a member that runs elsewhere. */
  OptionalInt ordinalOf(List<String> peerUrls) {
    return IntStream.range(0, MAX_PODS).filter(i -> peerUrls.contains(peerUrl(i))).findFirst();
  }

  static String token(int generation) {
    return "generation-" + generation;
  }

  long clusterId(int generation) {
    return ClusterBirth.tableOf(Map.of("", List.of(peerUrl(0))), token(generation)).clusterId();
  }

  int generationOf(long clusterId) {
    return IntStream.rangeClosed(0, MAX_GENERATION)
        .filter(generation -> clusterId(generation) == clusterId)
        .findFirst()
        .orElse(NONE);
  }
}
