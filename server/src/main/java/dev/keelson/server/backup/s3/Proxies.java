package dev.keelson.server.backup.s3;

import dev.keelson.server.backup.s3.S3Settings.Setting;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Chooses a proxy by {@code http_proxy}, {@code https_proxy} and {@code no_proxy}. */
record Proxies(S3Settings settings) {
  /** The proxy for a request; empty if the variables name none. */
  Optional<URI> forUrl(URI url) {
    return variable(url.getScheme() + "_proxy")
        .filter(unused -> !isExempt(url))
        .map(Proxies::parse);
  }

  private boolean isExempt(URI url) {
    String host = url.getHost().toLowerCase(Locale.ROOT);
    String list = variable("no_proxy").map(Setting::value).orElse("").toLowerCase(Locale.ROOT);
    return Arrays.stream(list.split(",", -1))
        .map(entry -> entry.strip().replaceFirst("^\\.+", ""))
        .filter(entry -> !entry.isEmpty())
        .anyMatch(
            entry ->
                entry.equals("*")
                    || ("." + host).endsWith("." + entry)
                    || ("." + host + ":" + url.getPort()).endsWith("." + entry));
  }

  private Optional<Setting> variable(String name) {
    return settings
        .variable(name.toLowerCase(Locale.ROOT))
        .or(() -> settings.variable(name.toUpperCase(Locale.ROOT)));
  }

  private static URI parse(Setting proxy) {
    // Without the value, which may contain a password.
    String problem = proxy.name() + " must be http://[USER:PASSWORD@]HOST[:PORT]";
    try {
      var url = new URI(proxy.value().contains("://") ? proxy.value() : "http://" + proxy.value());
      if (!"http".equalsIgnoreCase(url.getScheme()) || url.getHost() == null) {
        throw new IllegalArgumentException(problem);
      }
      return url;
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(problem + ": " + e.getReason());
    }
  }
}
