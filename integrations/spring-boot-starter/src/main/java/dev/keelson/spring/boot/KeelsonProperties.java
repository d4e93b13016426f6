package dev.keelson.spring.boot;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;

/** The {@code keelson.*} properties. A duration without a unit is in seconds. */
@ConfigurationProperties("keelson")
public class KeelsonProperties {
  /** Whether to create a client and to import configuration from the store. */
  private boolean enabled = true;

  /** Client endpoints of the members, each as host:port or as an http or https URL. */
  private List<String> endpoints = List.of("127.0.0.1:2379");

  /** Prefix that the client adds to every key, including the keys of imported configuration. */
  private String namespace = "";

  /** User name, if the cluster has authentication enabled. */
  private @Nullable String username;

  /** Password of the user. */
  private @Nullable String password;

  /** Timeout of a call, including all retries. */
  @DurationUnit(ChronoUnit.SECONDS)
  private Duration callTimeout = Duration.ofSeconds(15);

  /** Timeout of one read attempt, after which the client tries another member. */
  @DurationUnit(ChronoUnit.SECONDS)
  private Duration readAttemptTimeout = Duration.ofSeconds(5);

  private final Ssl ssl = new Ssl();
  private final Config config = new Config();
  private final Health health = new Health();
  private final Shedlock shedlock = new Shedlock();
  private final LockRegistry lockRegistry = new LockRegistry();
  private final Discovery discovery = new Discovery();

  public boolean isEnabled() {
    return enabled;
  }

  public void setEnabled(boolean enabled) {
    this.enabled = enabled;
  }

  public List<String> getEndpoints() {
    return endpoints;
  }

  public void setEndpoints(List<String> endpoints) {
    this.endpoints = endpoints;
  }

  public String getNamespace() {
    return namespace;
  }

  public void setNamespace(String namespace) {
    this.namespace = namespace;
  }

  public @Nullable String getUsername() {
    return username;
  }

  public void setUsername(@Nullable String username) {
    this.username = username;
  }

  public @Nullable String getPassword() {
    return password;
  }

  public void setPassword(@Nullable String password) {
    this.password = password;
  }

  public Duration getCallTimeout() {
    return callTimeout;
  }

  public void setCallTimeout(Duration callTimeout) {
    this.callTimeout = callTimeout;
  }

  public Duration getReadAttemptTimeout() {
    return readAttemptTimeout;
  }

  public void setReadAttemptTimeout(Duration readAttemptTimeout) {
    this.readAttemptTimeout = readAttemptTimeout;
  }

  public Ssl getSsl() {
    return ssl;
  }

  public Config getConfig() {
    return config;
  }

  public Health getHealth() {
    return health;
  }

  public Shedlock getShedlock() {
    return shedlock;
  }

  public LockRegistry getLockRegistry() {
    return lockRegistry;
  }

  public Discovery getDiscovery() {
    return discovery;
  }

  /** TLS settings. */
  public static class Ssl {
    /**
     * Name of the SSL bundle for TLS. Without a bundle, https endpoints use the CA certificates of
     * the JVM.
     */
    private @Nullable String bundle;

    /** Name to verify in server certificates, instead of the host name of the endpoint. */
    private @Nullable String serverName;

    public @Nullable String getBundle() {
      return bundle;
    }

    public void setBundle(@Nullable String bundle) {
      this.bundle = bundle;
    }

    public @Nullable String getServerName() {
      return serverName;
    }

    public void setServerName(@Nullable String serverName) {
      this.serverName = serverName;
    }
  }

  /** Settings for {@code spring.config.import=keelson:PREFIX}. */
  public static class Config {
    /** Whether to read imported configuration before the application context is created. */
    private boolean preload = true;

    /** How long startup waits for imported configuration. */
    @DurationUnit(ChronoUnit.SECONDS)
    private Duration timeout = Duration.ofSeconds(5);

    /** Whether to apply changes to imported configuration while the application runs. */
    private boolean watch = true;

    /** How configuration documents are stored. */
    private Format format = Format.AUTO;

    /** Key under each imported prefix that holds a YAML or properties document. */
    private String dataKey = "data";

    /** The formats of Spring Cloud Consul. Single keys are read in all of them. */
    public enum Format {
      /** The data key provides default values if it starts like a YAML or properties document. */
      AUTO,
      /** No documents are read. */
      KEY_VALUE,
      /** The data key holds YAML. */
      YAML,
      /** The data key holds properties. */
      PROPERTIES,
      /** The documents are keys such as config/shop.yml and config/shop-prod.properties. */
      FILES
    }

    public Format getFormat() {
      return format;
    }

    public void setFormat(Format format) {
      this.format = format;
    }

    public String getDataKey() {
      return dataKey;
    }

    public void setDataKey(String dataKey) {
      this.dataKey = dataKey;
    }

    public boolean isPreload() {
      return preload;
    }

    public void setPreload(boolean preload) {
      this.preload = preload;
    }

    public Duration getTimeout() {
      return timeout;
    }

    public void setTimeout(Duration timeout) {
      this.timeout = timeout;
    }

    public boolean isWatch() {
      return watch;
    }

    public void setWatch(boolean watch) {
      this.watch = watch;
    }
  }

  /** Settings of the health indicator. */
  public static class Health {
    /** How long the health indicator waits for the cluster. */
    @DurationUnit(ChronoUnit.SECONDS)
    private Duration timeout = Duration.ofSeconds(2);

    public Duration getTimeout() {
      return timeout;
    }

    public void setTimeout(Duration timeout) {
      this.timeout = timeout;
    }
  }

  /** Settings of the lock provider for ShedLock. */
  public static class Shedlock {
    /** Whether to create a LockProvider if ShedLock is on the class path. */
    private boolean enabled = true;

    /** Middle part of the keys, which are shedlock:ENVIRONMENT:NAME. */
    private String environment = "default";

    /** Timeout of each call of the provider. A shutdown waits for a job that is in such a call. */
    @DurationUnit(ChronoUnit.SECONDS)
    private Duration timeout = Duration.ofSeconds(3);

    public boolean isEnabled() {
      return enabled;
    }

    public void setEnabled(boolean enabled) {
      this.enabled = enabled;
    }

    public String getEnvironment() {
      return environment;
    }

    public void setEnvironment(String environment) {
      this.environment = environment;
    }

    public Duration getTimeout() {
      return timeout;
    }

    public void setTimeout(Duration timeout) {
      this.timeout = timeout;
    }
  }

  /** Settings of the lock registry for Spring Integration. */
  public static class LockRegistry {
    /** Whether to create a LockRegistry if Spring Integration is on the class path. */
    private boolean enabled = true;

    /** Prefix of the keys of the locks. */
    private String prefix = "locks/";

    /** How long a crashed or disconnected holder keeps a lock. */
    @DurationUnit(ChronoUnit.SECONDS)
    private Duration ttl = Duration.ofSeconds(15);

    /** Role for which to elect a leader and publish OnGrantedEvent and OnRevokedEvent. */
    private @Nullable String leaderRole;

    public boolean isEnabled() {
      return enabled;
    }

    public void setEnabled(boolean enabled) {
      this.enabled = enabled;
    }

    public String getPrefix() {
      return prefix;
    }

    public void setPrefix(String prefix) {
      this.prefix = prefix;
    }

    public Duration getTtl() {
      return ttl;
    }

    public void setTtl(Duration ttl) {
      this.ttl = ttl;
    }

    public @Nullable String getLeaderRole() {
      return leaderRole;
    }

    public void setLeaderRole(@Nullable String leaderRole) {
      this.leaderRole = leaderRole;
    }
  }

  /** Settings of service discovery for Spring Cloud. */
  public static class Discovery {
    /** Whether to create a DiscoveryClient for Spring Cloud, and to register this application. */
    private boolean enabled;

    /** Whether to register this application. Without it, the application only finds others. */
    private boolean register = true;

    /** Prefix of the keys, which are PREFIX/SERVICE/INSTANCE. */
    private String prefix = "services/";

    /** Host at which others reach this application. By default, its IP address. */
    private @Nullable String host;

    /** Port at which others reach this application. By default, that of its web server. */
    private @Nullable Integer port;

    /** How long a crashed instance remains registered. */
    @DurationUnit(ChronoUnit.SECONDS)
    private Duration ttl = Duration.ofSeconds(15);

    /** How long a shutdown continues to serve requests after the deregistration. */
    @DurationUnit(ChronoUnit.SECONDS)
    private Duration drainTime = Duration.ZERO;

    /** Metadata of this instance, such as its zone. */
    private Map<String, String> metadata = new LinkedHashMap<>();

    public boolean isEnabled() {
      return enabled;
    }

    public void setEnabled(boolean enabled) {
      this.enabled = enabled;
    }

    public boolean isRegister() {
      return register;
    }

    public void setRegister(boolean register) {
      this.register = register;
    }

    public String getPrefix() {
      return prefix;
    }

    String prefixWithSlash() {
      return prefix.endsWith("/") ? prefix : prefix + "/";
    }

    public void setPrefix(String prefix) {
      this.prefix = prefix;
    }

    public @Nullable String getHost() {
      return host;
    }

    public void setHost(@Nullable String host) {
      this.host = host;
    }

    public @Nullable Integer getPort() {
      return port;
    }

    public void setPort(@Nullable Integer port) {
      this.port = port;
    }

    public Duration getTtl() {
      return ttl;
    }

    public void setTtl(Duration ttl) {
      this.ttl = ttl;
    }

    public Duration getDrainTime() {
      return drainTime;
    }

    public void setDrainTime(Duration drainTime) {
      this.drainTime = drainTime;
    }

    public Map<String, String> getMetadata() {
      return metadata;
    }

    public void setMetadata(Map<String, String> metadata) {
      this.metadata = metadata;
    }
  }
}
