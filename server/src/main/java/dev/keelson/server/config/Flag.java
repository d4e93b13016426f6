package dev.keelson.server.config;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * All settings of a member, in the order of the help. The command line, the environment, the file,
 * the help and the documentation are derived from this table.
 */
public enum Flag {
  NAME(Section.MEMBER, "name", "default", "name of this member; must be unique in the cluster"),
  DATA_DIR(Section.MEMBER, "data-dir", "", "path to the data directory (default: <name>.keelson)"),
  WAL_DIR(
      Section.MEMBER, "wal-dir", "", "path to the WAL directory (default: <data-dir>/member/wal)"),
  LISTEN_CLIENT_URLS(
      Section.MEMBER,
      "listen-client-urls",
      "http://localhost:2379",
      "URLs to listen on for client traffic (http, https, unix or unixs); each host must be"
          + " an IP address or localhost"),
  LISTEN_CLIENT_HTTP_URLS(
      Section.MEMBER,
      "listen-client-http-urls",
      "",
      "URLs to listen on for HTTP requests; if set, --listen-client-urls serves only gRPC"),
  TAKEOVER_CLIENT_URLS(
      Section.MEMBER,
      "takeover-client-urls",
      "",
      "client URLs of the old cluster, to listen on after the cut-over of a migration as soon as"
          + " they are free"),
  LISTEN_METRICS_URLS(
      Section.MEMBER,
      "listen-metrics-urls",
      "",
      "additional URLs that serve only /metrics, /health, /livez and /readyz"),
  LISTEN_PEER_URLS(
      Section.MEMBER,
      "listen-peer-urls",
      "http://localhost:2380",
      "URLs to listen on for peer traffic; each host must be an IP address or localhost"),

  SOCKET_REUSE_PORT(
      Section.MEMBER,
      "socket-reuse-port",
      "false",
      "set SO_REUSEPORT on listeners, so that other processes can bind the same ports"),
  SOCKET_REUSE_ADDRESS(
      Section.MEMBER,
      "socket-reuse-address",
      "false",
      "accepted for etcd compatibility; listeners always set SO_REUSEADDR"),
  FEATURE_GATES(
      Section.MEMBER,
      "feature-gates",
      "",
      "etcd's feature gates; only SetMemberLocalAddr=true has an effect: connect to peers from the"
          + " advertised IP address"),

  CLUSTER_NAME(
      Section.CLUSTER,
      "cluster-name",
      "",
      "name of the cluster in the console and in confirmations, such as prod-eu"),
  ADVERTISE_CLIENT_URLS(
      Section.CLUSTER,
      "advertise-client-urls",
      "http://localhost:2379",
      "client URLs to advertise; required if --listen-client-urls is set"),
  INITIAL_ADVERTISE_PEER_URLS(
      Section.CLUSTER,
      "initial-advertise-peer-urls",
      "http://localhost:2380",
      "peer URLs to advertise to the other members"),
  INITIAL_CLUSTER(
      Section.CLUSTER,
      "initial-cluster",
      "",
      "members for bootstrapping the cluster, as name=url,... (default:"
          + " <name>=<initial-advertise-peer-urls>)"),
  INITIAL_CLUSTER_STATE(
      Section.CLUSTER,
      "initial-cluster-state",
      "new",
      "'new' to bootstrap a cluster, or 'existing' to join one"),
  INITIAL_CLUSTER_TOKEN(
      Section.CLUSTER,
      "initial-cluster-token",
      "etcd-cluster",
      "bootstrap token that distinguishes clusters with the same member list"),
  DISCOVERY_SRV(
      Section.CLUSTER,
      "discovery-srv",
      "",
      "DNS domain whose SRV records (_etcd-server-ssl._tcp, _etcd-server._tcp) list the"
          + " members; replaces --initial-cluster"),
  DISCOVERY_SRV_NAME(
      Section.CLUSTER,
      "discovery-srv-name",
      "",
      "suffix of the SRV service name: _etcd-server-<suffix>"),
  DISCOVERY_ENDPOINTS(
      Section.CLUSTER,
      "discovery-endpoints",
      "",
      "endpoints (host:port,...) of the discovery cluster, where the members of a new"
          + " cluster register; replaces --initial-cluster"),
  DISCOVERY_TOKEN(
      Section.CLUSTER,
      "discovery-token",
      "",
      "name of the new cluster in the discovery cluster; the key"
          + " /_etcd/registry/<token>/_config/size holds the number of members"),
  DISCOVERY_USER(
      Section.CLUSTER,
      "discovery-user",
      "",
      "user for the discovery cluster, as name or name:password"),
  DISCOVERY_PASSWORD(Section.CLUSTER, "discovery-password", "", "password for --discovery-user"),
  DISCOVERY_INSECURE_TRANSPORT(
      Section.CLUSTER,
      "discovery-insecure-transport",
      "true",
      "connect to the discovery cluster without TLS, unless an https:// endpoint or a"
          + " certificate file is specified"),
  DISCOVERY_INSECURE_SKIP_TLS_VERIFY(
      Section.CLUSTER,
      "discovery-insecure-skip-tls-verify",
      "false",
      "do not verify the certificate of the discovery cluster; for testing only"),
  DISCOVERY_CACERT(
      Section.CLUSTER,
      "discovery-cacert",
      "",
      "CA certificate file for verifying the discovery cluster"),
  DISCOVERY_CERT(
      Section.CLUSTER, "discovery-cert", "", "client certificate file for the discovery cluster"),
  DISCOVERY_KEY(Section.CLUSTER, "discovery-key", "", "private key file for --discovery-cert"),
  STRICT_RECONFIG_CHECK(
      Section.CLUSTER,
      "strict-reconfig-check",
      "true",
      "reject membership changes that would cause quorum loss"),
  MAX_LEARNERS(Section.CLUSTER, "max-learners", "1", "maximum number of learners in the cluster"),
  AUTO_PROMOTE(
      Section.CLUSTER,
      "auto-promote",
      "false",
      "promote this member from learner to voter once it has caught up"),
  FORCE_NEW_CLUSTER(
      Section.CLUSTER,
      "force-new-cluster",
      "false",
      "rebuild the cluster from this member and its data after permanent quorum loss"),
  REJOIN(
      Section.CLUSTER,
      "rejoin",
      "true",
      "rejoin automatically with a new ID if the member's WAL is lost or corrupt, or its data is"
          + " replaced or outdated"),
  SHED_CLIENTS(
      Section.CLUSTER,
      "shed-clients",
      "true",
      "move clients and leadership to other members while this member is slow or stalled"),
  HEARTBEAT_INTERVAL(
      Section.CLUSTER,
      "heartbeat-interval",
      "100",
      "interval between leader heartbeats, in milliseconds"),
  ELECTION_TIMEOUT(
      Section.CLUSTER,
      "election-timeout",
      "1000",
      "time without a leader before an election starts, in milliseconds; at least 5 times"
          + " --heartbeat-interval and at most 50000"),
  // Not etcd's 10000: etcd writes a small file then, Keelson flushes the store.
  SNAPSHOT_COUNT(
      Section.CLUSTER,
      "snapshot-count",
      "1000000",
      "number of applied entries that triggers a store flush, after which the Raft log can"
          + " be truncated; a value of N triggers at most one flush every N milliseconds"),
  SNAPSHOT_CATCHUP_ENTRIES(
      Section.CLUSTER,
      "snapshot-catchup-entries",
      "5000",
      "number of Raft log entries to keep after truncation, so that slow followers catch up"),

  LEASE_CHECKPOINT_INTERVAL(
      Section.CLUSTER,
      "lease-checkpoint-interval",
      "5m",
      "interval between checkpoints of the remaining TTL of long leases; at least 1s"),

  QUOTA_BACKEND_BYTES(
      Section.LIMITS,
      "quota-backend-bytes",
      "0",
      "storage quota in bytes; 0 means 40% of the disk, and a negative value disables it"),
  AUTO_COMPACTION_MODE(
      Section.LIMITS,
      "auto-compaction-mode",
      "periodic",
      "'periodic' to retain history by age, or 'revision' to retain a number of revisions"),
  AUTO_COMPACTION_RETENTION(
      Section.LIMITS,
      "auto-compaction-retention",
      "0",
      "history to retain: a duration (5m, 1h30m) or a number of hours in periodic mode, a"
          + " number of revisions in revision mode; 0 disables auto-compaction"),
  MAX_REQUEST_BYTES(
      Section.LIMITS,
      "max-request-bytes",
      "1572864",
      "maximum size of a client request in bytes; the heap also limits it, to 1/10 of its size"),
  MAX_TXN_OPS(Section.LIMITS, "max-txn-ops", "128", "maximum operations in one transaction branch"),
  // Not etcd's four thousand million: every stream costs memory (MEM-bound).
  MAX_CONCURRENT_STREAMS(
      Section.LIMITS,
      "max-concurrent-streams",
      "10000",
      "maximum number of concurrent requests and streams per client connection"),
  // Not etcd's 5s: shells and proxies ping more often, and a ping costs next to nothing.
  GRPC_KEEPALIVE_MIN_TIME(
      Section.LIMITS,
      "grpc-keepalive-min-time",
      "1s",
      "minimum interval between client pings; clients that ping more often are disconnected"),
  GRPC_KEEPALIVE_INTERVAL(
      Section.LIMITS,
      "grpc-keepalive-interval",
      "2h",
      "idle time after which the member pings a client; 0 disables pings"),
  GRPC_KEEPALIVE_TIMEOUT(
      Section.LIMITS,
      "grpc-keepalive-timeout",
      "20s",
      "time to wait for a ping response before closing the connection; 0 disables pings"),
  WATCH_PROGRESS_NOTIFY_INTERVAL(
      Section.LIMITS,
      "watch-progress-notify-interval",
      "10m",
      "interval between progress notifications for idle watches that request them; at least"
          + " 100ms"),
  CORS(
      Section.LIMITS,
      "cors",
      "*",
      "origins of web pages that may use the JSON gateway (CORS), as scheme://host:port,...; '*'"
          + " allows all, 'loopback' loopback origins, and 'none' only the member's own console"),
  HOST_WHITELIST(
      Section.LIMITS,
      "host-whitelist",
      "*",
      "host names accepted in the Host header of HTTP requests without TLS; '*' allows all"),

  ENABLE_GRPC_GATEWAY(
      Section.LIMITS, "enable-grpc-gateway", "true", "enable the JSON gateway under /v3/"),
  ENABLE_UI(
      Section.LIMITS,
      "enable-ui",
      "false",
      "serve the web console at /ui/ on all listeners; if unset, it requires a loopback listener,"
          + " authentication or client certificates; an explicit 'false' disables it"),
  UI_MASK(
      Section.LIMITS,
      "ui-mask",
      "",
      "key prefixes, separated by commas, whose values the console, history, diff and get --decode"
          + " mask like Kubernetes Secrets"),

  CERT_FILE(
      Section.TLS,
      "cert-file",
      "",
      "server certificate file for https:// client URLs (PEM, including the chain)"),
  KEY_FILE(
      Section.TLS,
      "key-file",
      "",
      "private key file for --cert-file (PEM: PKCS#1, SEC1 or PKCS#8)"),
  TRUSTED_CA_FILE(
      Section.TLS,
      "trusted-ca-file",
      "",
      "CA certificate file for verifying clients (PEM); makes client certificates mandatory"),
  CLIENT_CERT_AUTH(
      Section.TLS,
      "client-cert-auth",
      "false",
      "require client certificates, and use their common name (CN) as the user name"),
  CLIENT_CERT_ALLOWED_HOSTNAME(
      Section.TLS,
      "client-cert-allowed-hostname",
      "",
      "comma-separated host names; a client certificate must be valid for one of them"),
  CLIENT_CRL_FILE(
      Section.TLS, "client-crl-file", "", "certificate revocation list for clients (DER or PEM)"),
  CLIENT_CERT_FILE(
      Section.TLS,
      "client-cert-file",
      "",
      "certificate file for the member's own connections to its client port (default:"
          + " --cert-file)"),
  CLIENT_KEY_FILE(Section.TLS, "client-key-file", "", "private key file for --client-cert-file"),
  AUTO_TLS(
      Section.TLS,
      "auto-tls",
      "false",
      "generate a self-signed certificate for client URLs if none is configured"),
  PEER_CERT_FILE(
      Section.TLS,
      "peer-cert-file",
      "",
      "certificate file for https:// peer URLs (PEM, including the chain)"),
  PEER_KEY_FILE(Section.TLS, "peer-key-file", "", "private key file for --peer-cert-file"),
  PEER_TRUSTED_CA_FILE(
      Section.TLS,
      "peer-trusted-ca-file",
      "",
      "CA certificate file for verifying peers (PEM); makes peer certificates mandatory"),
  PEER_CLIENT_CERT_AUTH(
      Section.TLS, "peer-client-cert-auth", "false", "require client certificates from peers"),
  PEER_CERT_ALLOWED_CN(
      Section.TLS,
      "peer-cert-allowed-cn",
      "",
      "comma-separated common names (CN); a peer certificate must have one of them"),
  PEER_CERT_ALLOWED_HOSTNAME(
      Section.TLS,
      "peer-cert-allowed-hostname",
      "",
      "comma-separated host names; a peer certificate must be valid for one of them"),
  PEER_CRL_FILE(
      Section.TLS, "peer-crl-file", "", "certificate revocation list for peers (DER or PEM)"),
  PEER_CLIENT_CERT_FILE(
      Section.TLS,
      "peer-client-cert-file",
      "",
      "certificate file for outgoing peer connections (default: --peer-cert-file)"),
  PEER_CLIENT_KEY_FILE(
      Section.TLS, "peer-client-key-file", "", "private key file for --peer-client-cert-file"),
  PEER_AUTO_TLS(
      Section.TLS,
      "peer-auto-tls",
      "false",
      "generate a self-signed certificate for peer URLs if none is configured"),
  PEER_SKIP_CLIENT_SAN_VERIFICATION(
      Section.TLS,
      "peer-skip-client-san-verification",
      "false",
      "accept a peer whose address is not in its certificate's subject alternative names"),
  SELF_SIGNED_CERT_VALIDITY(
      Section.TLS,
      "self-signed-cert-validity",
      "1",
      "validity in years of certificates generated by --auto-tls and --peer-auto-tls"),
  CIPHER_SUITES(
      Section.TLS,
      "cipher-suites",
      "",
      "comma-separated TLS 1.2 cipher suites in order of preference, such as"
          + " TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"),
  TLS_MIN_VERSION(
      Section.TLS, "tls-min-version", "TLS1.2", "minimum TLS version: 'TLS1.2' or 'TLS1.3'"),
  TLS_MAX_VERSION(Section.TLS, "tls-max-version", "", "maximum TLS version (default: the newest)"),

  AUTH_TOKEN(
      Section.AUTH,
      "auth-token",
      "simple",
      "type of authentication token: 'simple', 'jwt,sign-method=M,...', or empty for none"),
  AUTH_TOKEN_TTL(
      Section.AUTH,
      "auth-token-ttl",
      "300",
      "time in seconds after which an unused simple token expires"),
  BCRYPT_COST(
      Section.AUTH,
      "bcrypt-cost",
      "10",
      "bcrypt cost of password hashes, from 4 to 31; each step doubles the hashing time"),

  WAL_SEGMENT_BYTES(
      Section.RESOURCES, "wal-segment-bytes", "16777216", "size of each WAL segment file"),
  WAL_CACHE_BYTES(
      Section.RESOURCES,
      "wal-cache-bytes",
      "1048576",
      "size of the in-memory cache of recent Raft log entries for followers"),
  MEMORY_BYTES(
      Section.RESOURCES,
      "memory-bytes",
      "0",
      "total memory of the member, which sizes its value cache; with 0, caches may use a quarter"
          + " of the machine's or container's memory"),
  BLOCK_CACHE_BYTES(
      Section.RESOURCES,
      "block-cache-bytes",
      "134217728",
      "size of the store's block cache; the default is reduced for small heaps"),
  MEMTABLE_BYTES(
      Section.RESOURCES,
      "memtable-bytes",
      "67108864",
      "size of the store's in-memory write buffer; the default is reduced for small heaps"),
  SNAPSHOT_SEND_RATE_BYTES(
      Section.RESOURCES,
      "snapshot-send-rate-bytes",
      "0",
      "rate limit for sending snapshots to followers, in bytes per second; 0 is unlimited"),
  SNAPSHOT_SAVE_RATE_BYTES(
      Section.RESOURCES,
      "snapshot-save-rate-bytes",
      "0",
      "rate limit for reading the store when clients save snapshots, in bytes per second;"
          + " each snapshot reads the store twice; 0 is unlimited"),

  SCRUB_INTERVAL(
      Section.RESOURCES,
      "scrub-interval",
      "24h",
      "interval between scrubs, which check all files for corruption; 0 disables them"),
  SCRUB_RATE_BYTES(
      Section.RESOURCES, "scrub-rate-bytes", "5000000", "scrub rate limit in bytes per second"),

  BACKUP_DIR(
      Section.BACKUP,
      "backup-dir",
      "",
      "directory or s3://BUCKET/PREFIX to which the leader writes backups; members of one"
          + " cluster can share it; empty disables backups"),
  BACKUP_INTERVAL(Section.BACKUP, "backup-interval", "1h", "interval between full backups"),
  BACKUP_KEEP(
      Section.BACKUP,
      "backup-keep",
      "24",
      "number of newest backups that are kept regardless of age; 1 if only --backup-retention is"
          + " set"),
  BACKUP_RETENTION(
      Section.BACKUP,
      "backup-retention",
      "",
      "how long each backup is kept, such as 168h; by default --backup-keep times"
          + " --backup-interval"),
  BACKUP_ENCRYPT_TO(
      Section.BACKUP,
      "backup-encrypt-to",
      "",
      "comma-separated age public keys (age1...) to which backups are encrypted"),
  BACKUP_ALLOW_UNENCRYPTED(
      Section.BACKUP,
      "backup-allow-unencrypted",
      "false",
      "without --backup-encrypt-to, write plain backups even if the location holds encrypted ones"),

  LOG_LEVEL(Section.LOG, "log-level", "info", "log level: 'debug', 'info', 'warn' or 'error'"),
  LOG_FORMAT(
      Section.LOG,
      "log-format",
      "console",
      "log format: 'console' for plain text, or 'json' with etcd's field names"),
  LOG_OUTPUTS(
      Section.LOG,
      "log-outputs",
      "default",
      "comma-separated log destinations: 'stderr' (or 'default'), 'stdout' or file paths"),
  ENABLE_LOG_ROTATION(
      Section.LOG,
      "enable-log-rotation",
      "false",
      "rotate the log file specified by --log-outputs"),
  LOG_ROTATION_CONFIG_JSON(
      Section.LOG,
      "log-rotation-config-json",
      "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\":"
          + " false}",
      "log rotation settings: maxsize is the file size in MiB; maxage (days) and maxbackups"
          + " (count) limit the rotated files, and 0 keeps all"),
  WARNING_APPLY_DURATION(
      Section.LOG,
      "warning-apply-duration",
      "100ms",
      "log a warning if applying a batch of writes takes longer than this duration"),
  WARNING_UNARY_REQUEST_DURATION(
      Section.LOG,
      "warning-unary-request-duration",
      "300ms",
      "log a warning if a unary request takes longer than this duration; at most one line"
          + " per second for each method"),
  AUDIT_LOG(
      Section.LOG,
      "audit-log",
      "",
      "file, or 'stdout', for a JSON line per write, login, refusal and administrative call"),
  AUDIT_LOG_READS(
      Section.LOG,
      "audit-log-reads",
      "",
      "comma-separated key prefixes whose reads and watches are also written to the audit log"),
  METRICS(
      Section.LOG, "metrics", "basic", "'basic', or 'extensive' to add gRPC latency histograms"),
  METRICS_PREFIXES(
      Section.LOG,
      "metrics-prefixes",
      "false",
      "export the names and sizes of the 20 largest prefixes at /metrics, which anyone may read"),
  ENABLE_DISTRIBUTED_TRACING(
      Section.LOG,
      "enable-distributed-tracing",
      "false",
      "export traces of client requests to an OpenTelemetry collector"),
  DISTRIBUTED_TRACING_ADDRESS(
      Section.LOG,
      "distributed-tracing-address",
      "localhost:4317",
      "address of the collector (OTLP over gRPC, without TLS)"),
  DISTRIBUTED_TRACING_SERVICE_NAME(
      Section.LOG,
      "distributed-tracing-service-name",
      "etcd",
      "service name in traces; use the same name on all members"),
  DISTRIBUTED_TRACING_INSTANCE_ID(
      Section.LOG,
      "distributed-tracing-instance-id",
      "",
      "instance ID of this member in traces; must be unique within the service"),
  DISTRIBUTED_TRACING_SAMPLING_RATE(
      Section.LOG,
      "distributed-tracing-sampling-rate",
      "0",
      "samples per million requests without trace context"),

  CONFIG_FILE(Section.COMMAND, "config-file", "", "path to a YAML configuration file"),
  VERSION(Section.COMMAND, "version", "false", "print the version and exit"),
  HELP(Section.COMMAND, "help", "false", "print this help and exit"),
  /** For the supervisor: its members must end with it, even when it is killed. */
  STOP_WITH_STDIN(Section.HIDDEN, "stop-with-stdin", "false", "stop when standard input is closed");

  private final Section section;
  private final String flagName;
  private final String defaultText;
  private final String meaning;

  Flag(Section section, String flagName, String defaultText, String meaning) {
    this.section = section;
    this.flagName = flagName;
    this.defaultText = defaultText;
    this.meaning = meaning;
  }

  static Optional<Flag> named(String name) {
    return Arrays.stream(values()).filter(flag -> flag.flagName.equals(name)).findFirst();
  }

  /** The names for suggestions. */
  static List<String> visibleNames() {
    return Arrays.stream(values())
        .filter(flag -> flag.section != Section.HIDDEN)
        .map(Flag::flagName)
        .toList();
  }

  public Section section() {
    return section;
  }

  /** The name without dashes. */
  public String flagName() {
    return flagName;
  }

  public String defaultText() {
    return defaultText;
  }

  public String meaning() {
    return meaning;
  }

  boolean isBoolean() {
    return defaultText.equals("false") || defaultText.equals("true");
  }

  /** Whether the flag asks for an action, such as help: environment and file do not have it. */
  boolean isCommandLineOnly() {
    return isBoolean() && (section == Section.COMMAND || section == Section.HIDDEN);
  }
}
