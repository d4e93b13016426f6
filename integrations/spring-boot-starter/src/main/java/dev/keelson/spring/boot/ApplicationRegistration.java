package dev.keelson.spring.boot;

import dev.keelson.spring.cloud.KeelsonServiceInstance;
import java.net.URI;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.core.env.Environment;

/** The address of this application. Its port is 0 until the web server has started. */
final class ApplicationRegistration implements Registration {
  private final KeelsonProperties.Discovery settings;
  private final Environment environment;
  private final String service;

  ApplicationRegistration(KeelsonProperties.Discovery settings, Environment environment) {
    this.settings = settings;
    this.environment = environment;
    this.service = environment.getProperty("spring.application.name", "");
    if (service.isBlank()) {
      throw new KeelsonConfigurationException(
          "spring.application.name is not set, so the application cannot be registered",
          "Set it, or set keelson.discovery.register=false");
    }
  }

  KeelsonServiceInstance instance() {
    return new KeelsonServiceInstance(service, getHost(), getPort(), isSecure(), getMetadata());
  }

  @Override
  public String getServiceId() {
    return service;
  }

  @Override
  public String getInstanceId() {
    return instance().getInstanceId();
  }

  @Override
  public String getScheme() {
    return instance().getScheme();
  }

  @Override
  public URI getUri() {
    return instance().getUri();
  }

  @Override
  public Map<String, String> getMetadata() {
    return settings.getMetadata();
  }

  @Override
  public int getPort() {
    Integer port = settings.getPort();
    return port != null ? port : environment.getProperty("local.server.port", Integer.class, 0);
  }

  @Override
  public String getHost() {
    for (String host :
        Arrays.<@Nullable String>asList(
            settings.getHost(),
            environment.getProperty("server.address"),
            environment.getProperty("spring.cloud.client.ip-address"))) {
      if (host != null && !host.isBlank() && !host.matches("0\\.0\\.0\\.0|\\[?::]?")) {
        return host;
      }
    }
    throw new KeelsonConfigurationException(
        "Failed to determine the address of this application", "Set keelson.discovery.host");
  }

  @Override
  public boolean isSecure() {
    boolean hasCertificate =
        Stream.of("bundle", "key-store", "certificate")
            .anyMatch(name -> environment.containsProperty("server.ssl." + name));
    return environment.getProperty("server.ssl.enabled", Boolean.class, hasCertificate);
  }
}
