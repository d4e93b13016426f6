package dev.keelson.server.support;

import java.security.Security;

/** The JVM's cache of DNS results, which keeps addresses for 30 s and failures for 10 s. */
public final class AddressCache {
  private AddressCache() {}

  /**
   * Keeps results for one second. A container gets a new address at each start and has no DNS
   * record in between, and its peers must find it while it listens for them (MB-bootstrap). Has no
   * effect after the process's first lookup.
   */
  public static void shorten() {
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
  }
}
