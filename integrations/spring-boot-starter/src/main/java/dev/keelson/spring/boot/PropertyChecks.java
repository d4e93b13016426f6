package dev.keelson.spring.boot;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.StringUtils;

/** Finds mistakes in the properties at startup, where they would otherwise look like an outage. */
final class PropertyChecks {
  static final List<String> NAMES =
      List.of(
          "keelson.enabled",
          "keelson.endpoints",
          "keelson.namespace",
          "keelson.username",
          "keelson.password",
          "keelson.call-timeout",
          "keelson.read-attempt-timeout",
          "keelson.ssl.bundle",
          "keelson.ssl.server-name",
          "keelson.config.preload",
          "keelson.config.timeout",
          "keelson.config.watch",
          "keelson.config.format",
          "keelson.config.data-key",
          "keelson.health.timeout",
          "keelson.shedlock.enabled",
          "keelson.shedlock.environment",
          "keelson.shedlock.timeout",
          "keelson.lock-registry.enabled",
          "keelson.lock-registry.prefix",
          "keelson.lock-registry.ttl",
          "keelson.lock-registry.leader-role",
          "keelson.discovery.enabled",
          "keelson.discovery.register",
          "keelson.discovery.prefix",
          "keelson.discovery.host",
          "keelson.discovery.port",
          "keelson.discovery.ttl",
          "keelson.discovery.drain-time",
          "keelson.discovery.metadata");

  private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("keelson");
  private static final ConfigurationPropertyName ENDPOINTS = ROOT.append("endpoints");
  private static final ConfigurationPropertyName METADATA = ROOT.append("discovery.metadata");
  private static final Pattern ENDPOINT =
      Pattern.compile("(?:https?://)?(?:[\\w.-]+|\\[[\\w:.%]+]):(\\d{1,5})/?");
  private static final int MAX_PORT = 65_535;

  private PropertyChecks() {}

  /** Boot's conditions take every other text for false, which would silently remove a bean. */
  static boolean checkSwitch(Environment environment, String name) {
    String value = environment.getProperty(name, "true");
    if (!value.equalsIgnoreCase("true") && !value.matches("(?i)false|off|no|0")) {
      throw new KeelsonConfigurationException(name + " is '" + value + "'", "Set true or false");
    }
    return value.equalsIgnoreCase("true");
  }

  /** Checks the properties that apply whichever bean provides the connection details. */
  static void checkSettings(KeelsonProperties properties, Environment environment) {
    checkNames(environment);
    NAMES.stream()
        .filter(name -> name.endsWith(".enabled"))
        .forEach(name -> checkSwitch(environment, name));
    checkPositive("keelson.discovery.ttl", properties.getDiscovery().getTtl());
    Integer port = properties.getDiscovery().getPort();
    if (port != null && (port < 1 || port > MAX_PORT)) {
      throw new KeelsonConfigurationException(
          "keelson.discovery.port is " + port, "Set a port from 1 to 65535");
    }
    checkPositive("keelson.call-timeout", properties.getCallTimeout());
    checkPositive("keelson.read-attempt-timeout", properties.getReadAttemptTimeout());
    checkPositive("keelson.config.timeout", properties.getConfig().getTimeout());
    checkPositive("keelson.health.timeout", properties.getHealth().getTimeout());
    checkPositive("keelson.shedlock.timeout", properties.getShedlock().getTimeout());
    checkPositive("keelson.lock-registry.ttl", properties.getLockRegistry().getTtl());
    String role = properties.getLockRegistry().getLeaderRole();
    if (role != null && role.isBlank()) {
      throw new KeelsonConfigurationException(
          "keelson.lock-registry.leader-role is empty", "Name the role, or remove the property");
    }
  }

  static void checkConnection(KeelsonProperties properties) {
    List<String> endpoints = properties.getEndpoints();
    if (endpoints.isEmpty()) {
      throw new KeelsonConfigurationException(
          "keelson.endpoints is empty", "List the members, such as m1:2379,m2:2379,m3:2379");
    }
    // First, because a comma in a password splits it into entries that would be printed.
    if (endpoints.stream().anyMatch(endpoint -> endpoint.contains("@"))) {
      throw new KeelsonConfigurationException(
          "keelson.endpoints contains credentials",
          "Move them to keelson.username and keelson.password");
    }
    endpoints.forEach(PropertyChecks::checkEndpoint);
    boolean tls = StringUtils.hasText(properties.getSsl().getBundle()) || anyHttps(endpoints);
    if (tls && endpoints.stream().anyMatch(endpoint -> endpoint.startsWith("http://"))) {
      throw new KeelsonConfigurationException(
          "keelson.endpoints has an http URL, but keelson.ssl.bundle or an https URL enables TLS",
          "Use TLS for all endpoints or for none");
    }
    // Boot leaves a placeholder in place if its variable is not set.
    if (properties.getPassword() != null && properties.getPassword().matches("\\$\\{[\\w.-]+}")) {
      throw new KeelsonConfigurationException(
          "keelson.password is an unresolved placeholder", "Set the variable that it refers to");
    }
    if (StringUtils.hasLength(properties.getUsername())
        != StringUtils.hasLength(properties.getPassword())) {
      throw new KeelsonConfigurationException(
          "Only one of keelson.username and keelson.password is set", "Set both or neither");
    }
  }

  static boolean anyHttps(List<String> endpoints) {
    return endpoints.stream().anyMatch(endpoint -> endpoint.startsWith("https://"));
  }

  private static void checkEndpoint(String endpoint) {
    Matcher parts = ENDPOINT.matcher(endpoint);
    int port = parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
    if (port < 1 || port > MAX_PORT) {
      throw new KeelsonConfigurationException(
          "keelson.endpoints has the invalid endpoint '" + endpoint + "'",
          "Use host:port or an http or https URL, with a port from 1 to 65535, and separate"
              + " endpoints with commas");
    }
  }

  private static void checkPositive(String name, Duration value) {
    if (value.isZero() || value.isNegative()) {
      throw new KeelsonConfigurationException(
          name + " is " + value.toMillis() + " ms", "Set a positive duration, such as 5s");
    }
  }

  /** Variables and system properties are exempt: Kubernetes and the server also define some. */
  private static void checkNames(Environment environment) {
    var known = NAMES.stream().map(ConfigurationPropertyName::of).toList();
    for (var source : ConfigurationPropertySources.get(environment)) {
      Object underlying = source.getUnderlyingSource();
      if (source instanceof IterableConfigurationPropertySource names
          && !(underlying instanceof SystemEnvironmentPropertySource)
          && !(underlying instanceof PropertiesPropertySource)) {
        for (var name : names) {
          if (ROOT.isAncestorOf(name)
              && !known.contains(name)
              && !ENDPOINTS.isParentOf(name)
              && !METADATA.isAncestorOf(name)) {
            throw new KeelsonConfigurationException(
                "Unknown property " + name, "Use one of " + String.join(", ", NAMES));
          }
        }
      }
    }
  }
}
