package dev.keelson.spring.boot;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.util.StringUtils;

/** The connection that the {@code keelson.*} properties describe. */
final class PropertiesConnectionDetails implements KeelsonConnectionDetails {
  private final KeelsonProperties properties;
  private final Function<String, @Nullable SslBundle> bundles;

  PropertiesConnectionDetails(
      KeelsonProperties properties, Function<String, @Nullable SslBundle> bundles) {
    PropertyChecks.checkConnection(properties);
    this.properties = properties;
    this.bundles = bundles;
  }

  @Override
  public List<String> getEndpoints() {
    return properties.getEndpoints();
  }

  @Override
  public @Nullable String getUsername() {
    return properties.getUsername();
  }

  @Override
  public @Nullable String getPassword() {
    return properties.getPassword();
  }

  @Override
  public @Nullable SslBundle getSslBundle() {
    String name = properties.getSsl().getBundle();
    if (name == null || !StringUtils.hasText(name)) {
      return null;
    }
    SslBundle bundle = bundles.apply(name);
    if (bundle == null) {
      throw new KeelsonConfigurationException(
          "keelson.ssl.bundle names the unknown bundle '" + name + "'",
          "Define it under spring.ssl.bundle.pem or spring.ssl.bundle.jks");
    }
    return bundle;
  }
}
