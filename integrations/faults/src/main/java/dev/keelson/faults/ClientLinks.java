package dev.keelson.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/**
 * The open client links of one cluster. This class is thread-safe. It serves the implementations of
 * {@link TestCluster}, and tests use {@link TestCluster#newClientLink} instead.
 */
public final class ClientLinks implements AutoCloseable {
  private final Set<ClientLink> open = ConcurrentHashMap.newKeySet();

  /** Opens a link to the given endpoints. */
  public ClientLink open(List<String> endpoints) {
    String scheme = endpoints.get(0).startsWith("https://") ? "https://" : "";
    return open(scheme, endpoints.size(), endpoints::get);
  }

  /** Opens a link that asks for the member's current {@code host:port} at each connection. */
  public ClientLink open(int members, IntFunction<String> endpoints) {
    return open("", members, endpoints);
  }

  private ClientLink open(String scheme, int members, IntFunction<String> endpoints) {
    var relays = new ArrayList<Relay>();
    try {
      for (int i = 0; i < members; i++) {
        int member = i;
        relays.add(Relay.start(scheme, () -> endpoints.apply(member)));
      }
    } catch (RuntimeException e) {
      relays.forEach(Relay::close);
      throw e;
    }
    var link = new ClientLink(relays, open::remove);
    open.add(link);
    return link;
  }

  public void heal() {
    open.forEach(ClientLink::heal);
  }

  @Override
  public void close() {
    open.forEach(ClientLink::close);
  }
}
