package dev.keelson.client;

import java.util.List;

/**
 * Supplies the endpoints of the members. The client calls the source when it is built and
 * periodically afterwards. The source may block. If a periodic call returns an empty list or throws
 * a runtime exception, the client keeps its current endpoints.
 */
@FunctionalInterface
public interface EndpointSource {
  /**
   * Returns the endpoints, each as {@code host:port} or as an {@code http} or {@code https} URL.
   * The client applies no timeout, so an implementation that blocks must handle timeouts and
   * interrupts.
   */
  List<String> endpoints();

  /** Returns a source that always supplies the given endpoints. */
  static EndpointSource of(List<String> endpoints) {
    List<String> fixed = List.copyOf(endpoints);
    return () -> fixed;
  }

  /**
   * Returns a source that looks up DNS SRV records with the system's DNS servers. The record name
   * is {@code _etcd-client._tcp.DOMAIN}, or {@code _etcd-client-ssl._tcp.DOMAIN} if {@code tls} is
   * true. A lookup throws {@link IllegalStateException} on a timeout.
   */
  static EndpointSource dnsSrv(String domain, boolean tls) {
    return dnsSrv(domain, "", tls);
  }

  /**
   * Returns a source that looks up the DNS SRV records of one of several clusters in a domain. The
   * record name is {@code _etcd-client-NAME._tcp.DOMAIN}, or {@code
   * _etcd-client-ssl-NAME._tcp.DOMAIN} if {@code tls} is true. A lookup throws {@link
   * IllegalStateException} on a timeout.
   *
   * @param name the service name of the cluster, which may be empty
   */
  static EndpointSource dnsSrv(String domain, String name, boolean tls) {
    return new DnsSrv("dns:", domain, name, tls);
  }
}
