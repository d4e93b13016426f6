package dev.keelson.server.bootstrap.discovery;

import dev.keelson.server.config.MemberUrl;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * Reads the SRV records of members with the JDK's DNS client.
 *
 * @param server {@code dns:} for the machine's servers, or {@code dns://host:port}
 */
public record SrvRecords(String server) {
  private static final String TIMEOUT_MILLIS = "2000";

  /** As the machine resolves names. */
  public static final SrvRecords OF_MACHINE = new SrvRecords("dns:");

  /**
   * The peer URLs of a domain's members, none twice: a member whose record says TLS is not spoken
   * to without. Empty if there are no records.
   *
   * @param suffix of the service's name; may be empty
   */
  public List<MemberUrl> peers(String domain, String suffix) throws DiscoveryException {
    String end = (suffix.isEmpty() ? "" : "-" + suffix) + "._tcp." + domain;
    var peers = new ArrayList<>(lookup("_etcd-server-ssl" + end, "https"));
    for (var plain : lookup("_etcd-server" + end, "http")) {
      if (peers.stream().noneMatch(peer -> isSamePlace(peer, plain))) {
        peers.add(plain);
      }
    }
    return peers;
  }

  private static boolean isSamePlace(MemberUrl one, MemberUrl other) {
    return one.host().equals(other.host()) && one.port() == other.port();
  }

  @SuppressWarnings("BanJNDI") // the DNS context returns texts and creates no objects from them
  private List<MemberUrl> lookup(String name, String scheme) throws DiscoveryException {
    try {
      var context = new InitialDirContext(environment());
      try {
        Attribute records = context.getAttributes(name, new String[] {"SRV"}).get("SRV");
        var found = new ArrayList<MemberUrl>();
        for (int i = 0; records != null && i < records.size(); i++) {
          found.add(url(records.get(i).toString(), scheme));
        }
        return found;
      } finally {
        context.close();
      }
    } catch (NameNotFoundException e) {
      return List.of();
    } catch (NamingException e) {
      throw new DiscoveryException(
          "failed to look up the SRV records of " + name + ": " + e.getMessage(), e);
    }
  }

  @SuppressWarnings("JdkObsolete") // JNDI accepts no other map
  private Hashtable<String, String> environment() {
    var environment = new Hashtable<String, String>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    environment.put(Context.PROVIDER_URL, server);
    environment.put("com.sun.jndi.dns.timeout.initial", TIMEOUT_MILLIS);
    return environment;
  }

  /** Reads a record, {@code priority weight port target} as in a zone file. */
  private static MemberUrl url(String text, String scheme) throws DiscoveryException {
    String[] parts = text.strip().split("\\s+", -1);
    if (parts.length != 4) {
      throw new DiscoveryException("not an SRV record: " + text);
    }
    String host = parts[3].endsWith(".") ? parts[3].substring(0, parts[3].length() - 1) : parts[3];
    return new MemberUrl(scheme, host, Integer.parseInt(parts[2]));
  }
}
