package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.InitialDirContext;

/**
 * The machine's name service. The JDK returns only the first name of an address, so the others are
 * read from the hosts file or, if it has none, from DNS.
 *
 * @param dnsUrl the JNDI URL of the DNS server, or empty to use only the hosts file
 */
record MachineLookup(Path hostsFile, Optional<String> dnsUrl) implements HostLookup {
  static MachineLookup create() {
    // With this property the JDK does not use DNS either.
    String replaced = System.getProperty("jdk.net.hosts.file");
    return replaced == null
        ? new MachineLookup(Path.of("/etc/hosts"), Optional.of("dns:"))
        : new MachineLookup(Path.of(replaced), Optional.empty());
  }

  @Override
  public Stream<String> namesOf(byte[] address) {
    var listed = listedNames(address);
    if (!listed.isEmpty() || dnsUrl.isEmpty()) {
      return listed.stream();
    }
    return Stream.<Supplier<List<String>>>of(
            () -> firstName(address), () -> pointerRecords(address, dnsUrl.get()))
        .flatMap(source -> source.get().stream());
  }

  @Override
  public List<String> listedNames(byte[] address) {
    try (var lines = Files.lines(hostsFile, ISO_8859_1)) {
      return lines
          .map(line -> line.split("#", -1)[0].strip().split("\\s+", -1))
          .filter(words -> Arrays.equals(CertifiedHosts.address(words[0]).orElse(null), address))
          .flatMap(words -> Arrays.stream(words).skip(1))
          .toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of();
    }
  }

  /** Covers the system's other sources of names, such as mDNS. */
  private static List<String> firstName(byte[] address) {
    try {
      String name = InetAddress.getByAddress(address).getCanonicalHostName();
      return CertifiedHosts.address(name).isPresent() ? List.of() : List.of(name);
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // Only PTR records are read, as text.
  static List<String> pointerRecords(byte[] address, String dnsUrl) {
    var settings = new Hashtable<String, String>();
    settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    settings.put(Context.PROVIDER_URL, dnsUrl);
    // One attempt of one second for each server, because the handshake is waiting.
    settings.put("com.sun.jndi.dns.timeout.retries", "1");
    try {
      var context = new InitialDirContext(settings);
      try {
        var records = context.getAttributes(reverseName(address), new String[] {"PTR"}).get("PTR");
        return records == null
            ? List.of()
            : Collections.list(records.getAll()).stream().map(String::valueOf).toList();
      } finally {
        context.close();
      }
    } catch (NamingException e) {
      return List.of();
    }
  }

  private static String reverseName(byte[] address) {
    var name = new StringBuilder();
    for (int i = address.length - 1; i >= 0; i--) {
      int part = address[i] & 0xff;
      name.append(address.length == 4 ? part + "." : "%x.%x.".formatted(part & 0xf, part >> 4));
    }
    return name + (address.length == 4 ? "in-addr.arpa." : "ip6.arpa.");
  }

  @Override
  public List<byte[]> addressesOf(String name) {
    try {
      return Arrays.stream(InetAddress.getAllByName(name)).map(InetAddress::getAddress).toList();
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}
