package dev.keelson.embedded;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A builder for {@link EmbeddedCluster}. This class is not thread-safe. */
public final class EmbeddedClusterBuilder {
  /** Flags that the cluster sets itself. */
  private static final Set<String> OWN_FLAGS =
      Set.of(
          "name",
          "data-dir",
          "wal-dir",
          "listen-client-urls",
          "advertise-client-urls",
          "listen-peer-urls",
          "initial-advertise-peer-urls",
          "initial-cluster",
          "initial-cluster-state");

  private int members = 1;
  private Optional<Path> directory = Optional.empty();
  private boolean tls;
  private Duration patience = Duration.ofSeconds(60);
  private final Map<String, String> flags = new LinkedHashMap<>();

  EmbeddedClusterBuilder() {
    // The members share this JVM with each other and with the program, so each gets less memory
    // than a server of its own would.
    flag("block-cache-bytes", Integer.toString(16 << 20));
    flag("memtable-bytes", Integer.toString(16 << 20));
    // A browser on the same machine reaches the members' ports.
    flag("cors", "loopback");
  }

  /**
   * Sets the number of members, which should be odd. The default is 1.
   *
   * @throws IllegalArgumentException if {@code count} is not positive
   */
  public EmbeddedClusterBuilder members(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("a cluster needs at least one member, but got " + count);
    }
    this.members = count;
    return this;
  }

  /**
   * Stores the data in the given directory instead of in memory. A cluster that is later started in
   * that directory, with the same number of members, has the same data and ports.
   */
  public EmbeddedClusterBuilder onDisk(Path data) {
    this.directory = Optional.of(data);
    return this;
  }

  /**
   * Enables mutual TLS for all connections, with certificates generated for this cluster. Clients
   * must present the {@linkplain EmbeddedCluster#clientCertificate client certificate}.
   *
   * <p>Flags set with {@link #flag} take precedence. With {@code client-cert-auth=false}, client
   * certificates are still required but do not identify users.
   */
  public EmbeddedClusterBuilder tls() {
    this.tls = true;
    return this;
  }

  /**
   * Sets a server flag for all members.
   *
   * @param name the flag name without leading dashes, such as {@code "auto-compaction-retention"}
   * @throws IllegalArgumentException if the cluster manages the flag itself, as it does for names,
   *     directories and URLs
   */
  public EmbeddedClusterBuilder flag(String name, String value) {
    if (OWN_FLAGS.contains(name)) {
      throw new IllegalArgumentException(
          "cannot set a flag that the embedded cluster manages: --" + name);
    }
    flags.put(name, value);
    return this;
  }

  /** Sets the timeout of the cluster's methods that wait. The default is one minute. */
  public EmbeddedClusterBuilder patience(Duration limit) {
    this.patience = limit;
    return this;
  }

  /**
   * Starts the members and waits until they serve requests.
   *
   * @throws EmbeddedException if a member fails to start, in which case all members are stopped, or
   *     if this JVM is older than Java 21 and no newer JDK is installed
   * @throws IllegalArgumentException if a flag is invalid
   */
  public EmbeddedCluster start() {
    String backups = flags.getOrDefault("backup-dir", "");
    if (directory.isEmpty() && !backups.isEmpty()) {
      throw new IllegalArgumentException(
          "a cluster in memory cannot write backups to "
              + backups
              + ": call onDisk(), or remove --backup-dir");
    }
    if (getClass().getClassLoader().getResource("io/netty/channel/IoHandler.class") == null) {
      throw new EmbeddedException(
          "the embedded server needs Netty 4.2, but the class path has an older version. Import"
              + " dev.keelson:keelson-bom before your framework's BOM, or with Spring Boot's parent"
              + " POM, set netty.version to a 4.2 release");
    }
    var settings =
        new ClusterSettings(
            members, directory.map(Path::toString).orElse(null), tls, new LinkedHashMap<>(flags));
    Members created =
        Runtime.version().feature() >= JavaHomes.MIN_VERSION
            ? LocalMembers.create(settings)
            : ChildProcess.create(JavaHomes.ofThisMachine().find(), settings);
    return EmbeddedCluster.start(created, patience.toNanos());
  }
}
