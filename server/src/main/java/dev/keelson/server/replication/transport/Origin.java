package dev.keelson.server.replication.transport;

import dev.keelson.server.cluster.PeerUrl;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * The address of this process, as its flags state it.
 *
 * @param advertisedUrls its peer URLs
 * @param source the local address of its connections to peers; empty if the system chooses it
 */
public record Origin(List<String> advertisedUrls, Optional<InetAddress> source) {
  public static final Origin UNKNOWN = new Origin(List.of(), Optional.empty());

  public Origin {
    advertisedUrls = List.copyOf(advertisedUrls);
  }

  /** Dials from the first advertised IP address that peers could reach, as etcd does. */
  public static Origin bound(List<String> advertisedUrls) {
    return new Origin(
        advertisedUrls,
        advertisedUrls.stream()
            .flatMap(url -> PeerUrl.parse(url).stream())
            .map(url -> NetUtil.createInetAddressFromIpAddressString(url.host()))
            .filter(one -> one != null && !one.isLoopbackAddress() && !one.isAnyLocalAddress())
            .findFirst());
  }

  /** Empty if the system must choose, as for a peer of the other IP version. */
  Optional<InetSocketAddress> sourceFor(SocketAddress peer) {
    return source
        .filter(
            own ->
                peer instanceof InetSocketAddress remote
                    && remote.getAddress() != null
                    && remote.getAddress().getAddress().length == own.getAddress().length)
        .map(own -> new InetSocketAddress(own, 0));
  }
}
