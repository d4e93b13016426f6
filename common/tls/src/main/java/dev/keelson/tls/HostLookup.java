package dev.keelson.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;

/** The name service. May take long. */
interface HostLookup {
  HostLookup SYSTEM = new SystemLookup();

  /** The name of an address; the address itself if it has none. */
  String nameOf(byte[] address);

  /** The addresses of a name; none if it is unknown. */
  List<byte[]> addressesOf(String name);

  /** As the machine has it. */
  final class SystemLookup implements HostLookup {
    private SystemLookup() {}

    @Override
    public String nameOf(byte[] address) {
      try {
        return InetAddress.getByAddress(address).getCanonicalHostName();
      } catch (UnknownHostException e) {
        throw new IllegalArgumentException(
            "invalid IP address length: " + address.length + " bytes", e);
      }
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
}
