package dev.keelson.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * How to connect to a cluster. A bean of this type replaces the properties for endpoints,
 * credentials and the SSL bundle.
 */
@FunctionalInterface
public interface KeelsonConnectionDetails extends ConnectionDetails {
  /** Returns the client endpoints, each as {@code host:port} or as a URL. */
  List<String> getEndpoints();

  /** Returns the user name, or null for no authentication. */
  default @Nullable String getUsername() {
    return null;
  }

  /** Called for each login, so the password may change. */
  default @Nullable String getPassword() {
    return null;
  }

  /** Returns the certificates for TLS, or null for none. Called for each new connection. */
  default @Nullable SslBundle getSslBundle() {
    return null;
  }
}
