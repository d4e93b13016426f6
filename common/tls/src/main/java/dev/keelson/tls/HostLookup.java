package dev.keelson.tls;

import java.util.List;
import java.util.stream.Stream;

/** The name service. May take long. */
interface HostLookup {
  HostLookup SYSTEM = SystemLookup.create();

  /** All names of an address. Slow sources are asked only when the stream reaches them. */
  Stream<String> namesOf(byte[] address);

  /** The addresses of a name; none if it is unknown. */
  List<byte[]> addressesOf(String name);
}
