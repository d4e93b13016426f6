package dev.keelson.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/** The name service. May take long. */
interface HostLookup {
  HostLookup SYSTEM = new SystemLookup();

  /** All names of an address. Slow sources are asked only when the stream reaches them. */
  Stream<String> namesOf(byte[] address);

  /** The names of an address in the hosts file. Asks no server. */
  default List<String> listedNames(byte[] address) {
    return List.of();
  }

  /** The addresses of a name; none if it is unknown. */
  List<byte[]> addressesOf(String name);

  /** The machine's name service. As a member of an interface, this released class is public. */
  final class SystemLookup implements HostLookup {
    private final HostLookup machine = MachineLookup.create();

    private SystemLookup() {}

    /** Returns the first name of an address, or the address as text if it has no name. */
    public String nameOf(byte[] address) {
      try {
        return InetAddress.getByAddress(address).getCanonicalHostName();
      } catch (UnknownHostException e) {
        throw new IllegalArgumentException("an address of " + address.length + " bytes", e);
      }
    }

    @Override
    public Stream<String> namesOf(byte[] address) {
      return machine.namesOf(address);
    }

    @Override
    public List<String> listedNames(byte[] address) {
      return machine.listedNames(address);
    }

    @Override
    public List<byte[]> addressesOf(String name) {
      return machine.addressesOf(name);
    }
  }
}
