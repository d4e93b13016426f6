package dev.keelson.cli.migrate;

import dev.keelson.cli.ctl.PortProbe;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The ports of the members of a {@link FakeCluster} with the ID 1. All are open at first. */
final class FakeAddresses implements Addresses {
  final Map<String, PortProbe> ports = new ConcurrentHashMap<>();

  /** Client URLs at which another cluster responds. */
  final Set<String> foreign = ConcurrentHashMap.newKeySet();

  OptionalLong revision = OptionalLong.empty();

  void set(int member, PortProbe client, PortProbe peer) {
    ports.put("client" + member, client);
    ports.put("peer" + member + "-of-1", peer);
  }

  CompletableFuture<Integer> stopAll() {
    for (int member = 1; member <= 3; member++) {
      set(member, PortProbe.REFUSED, PortProbe.REFUSED);
    }
    return CompletableFuture.completedFuture(0);
  }

  @Override
  public List<String> endpoints() {
    return List.of("client1");
  }

  @Override
  public PortProbe probe(String url) {
    return ports.getOrDefault(url, PortProbe.OPEN);
  }

  @Override
  public OptionalLong memberAt(String url, long clusterId) {
    return foreign.contains(url) || clusterId != 1
        ? OptionalLong.empty()
        : OptionalLong.of(Long.parseLong(url.substring("client".length())));
  }

  @Override
  public boolean isOtherCluster(String url, long clusterId) {
    return foreign.contains(url);
  }

  @Override
  public OptionalLong revisionAt(String url, long clusterId) {
    return revision;
  }
}
