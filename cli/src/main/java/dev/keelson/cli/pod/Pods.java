package dev.keelson.cli.pod;

import dev.keelson.server.cluster.ClusterBirth;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The addresses of a StatefulSet's pods, and the IDs of the clusters that they can form.
 *
 * <p>Pod 0 creates every cluster with a random ID, whose lowest bits are the generation plus a hash
 * of the address. The ID therefore records which restore the data comes from, on every volume, in
 * every response and in every backup.
 */
final class Pods {
  static final int MAX_PODS = 9;
  static final int MAX_GENERATION = 999;

  /** The generation of an empty volume, or of a cluster that these pods did not create. */
  static final int NONE = -1;

  private static final int GENERATION_MASK = 0xffff;

  private final String template;
  private final List<Long> fixedIds;

  /** The template is the peer URL, with {@code {}} in place of the ordinal. */
  Pods(String template) {
    this.template = template;
    fixedIds =
        IntStream.rangeClosed(0, MAX_GENERATION).mapToObj(i -> idOf("generation-" + i)).toList();
  }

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

  /** The ID that version 0.1.0 of the chart gave to this generation in every installation. */
  long fixedId(int generation) {
    return fixedIds.get(generation);
  }

  /** Draws bootstrap tokens until the cluster ID records the generation: 65,536 on average. */
  String newToken(int generation, RandomGenerator random) {
    while (true) {
      String token = Long.toHexString(random.nextLong());
      if (recordedGeneration(idOf(token)) == generation) {
        return token;
      }
    }
  }

  long idOf(String token) {
    return ClusterBirth.tableOf(Map.of("", List.of(peerUrl(0))), token).clusterId();
  }

  Cluster cluster(long id) {
    int generation = fixedIds.contains(id) ? fixedIds.indexOf(id) : recordedGeneration(id);
    return id == 0 || generation > MAX_GENERATION ? Cluster.NONE : new Cluster(id, generation);
  }

  private int recordedGeneration(long id) {
    return (int) (id - fixedId(0)) & GENERATION_MASK;
  }
}
