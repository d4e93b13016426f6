package dev.keelson.spring.boot;

import dev.keelson.client.ClientBuilder;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Tls;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
      builder.rotatingCredentials(
          user, () -> Objects.requireNonNullElse(details.getPassword(), ""));
    }
    Tls tls = tls(details);
    String serverName = properties.getSsl().getServerName();
    if (tls != null) {
      builder.tls(serverName == null || serverName.isBlank() ? tls : tls.serverName(serverName));
    }
    return builder;
  }

  private static @Nullable Tls tls(KeelsonConnectionDetails details) {
    if (details.getSslBundle() != null) {
      // Boot replaces a bundle when it reloads the files.
      return Tls.rotating(
          () -> {
            var managers = Objects.requireNonNull(details.getSslBundle()).getManagers();
            return Tls.of(managers.getKeyManagers(), managers.getTrustManagers());
          });
    }
    return PropertyChecks.anyHttps(details.getEndpoints()) ? Tls.systemTrust() : null;
  }
}
