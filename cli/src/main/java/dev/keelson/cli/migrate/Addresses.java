package dev.keelson.cli.migrate;

import dev.keelson.cli.ctl.PortProbe;
import java.util.List;
import java.util.OptionalLong;

/** Examines single addresses of the old cluster. Thread-safe. */
interface Addresses {
  /** The endpoints that the operator has named. */
  List<String> endpoints();

  /** Whether a process listens at a client or peer URL. */
  PortProbe probe(String url);

  /** The ID of the member that responds at a URL; empty if no member of this cluster does. */
  OptionalLong memberAt(String url, long clusterId);

  /** Whether the process at a URL reports that it belongs to another cluster than this one. */
  boolean isOtherCluster(String url, long clusterId);

  /**
   * The revision of this cluster's member at a URL, which needs no quorum; empty if it does not
   * respond.
   */
  OptionalLong revisionAt(String url, long clusterId);
}
