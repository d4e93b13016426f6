package dev.keelson.spring.boot;

import dev.keelson.client.ClientBuilder;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Tls;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/** Configures the client bean, and the client that reads configuration before beans exist. */
final class ClientBuilders {
  private ClientBuilders() {}

  static ClientBuilder of(KeelsonProperties properties, KeelsonConnectionDetails details) {
    var builder =
        KeelsonClient.builder()
            .endpoints(details.getEndpoints())
            .namespace(properties.getNamespace())
            .callTimeout(properties.getCallTimeout())
            .readAttemptTimeout(properties.getReadAttemptTimeout());
    String user = details.getUsername();
    if (user != null && !user.isEmpty()) {
      builder.credentials(user, Objects.requireNonNullElse(details.getPassword(), ""));
    }
    Tls tls = tls(details);
    String serverName = properties.getSsl().getServerName();
    if (tls != null) {
      builder.tls(serverName == null || serverName.isBlank() ? tls : tls.serverName(serverName));
    }
    return builder;
  }

  private static @Nullable Tls tls(KeelsonConnectionDetails details) {
    SslBundle bundle = details.getSslBundle();
    if (bundle != null) {
      return Tls.of(bundle.getManagers().getKeyManagers(), bundle.getManagers().getTrustManagers());
    }
    return PropertyChecks.anyHttps(details.getEndpoints()) ? Tls.systemTrust() : null;
  }
}
