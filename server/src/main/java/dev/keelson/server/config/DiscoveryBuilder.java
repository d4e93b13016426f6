package dev.keelson.server.config;

import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the settings by which a member without data finds the others of its cluster. */
record DiscoveryBuilder(TypedSettings typed) {
  private static final String SECURE = "https://";

  /** Without a server certificate to generate, this only turns off verification. */
  private static final TlsSettings.SelfSigned UNVERIFIED = new TlsSettings.SelfSigned(List.of(), 1);

  private static final List<Flag> WAYS =
      List.of(Flag.INITIAL_CLUSTER, Flag.DISCOVERY_SRV, Flag.DISCOVERY_ENDPOINTS);

  Discovery discovery() throws ConfigException {
    var given = WAYS.stream().filter(flag -> !typed.stripped(flag).isEmpty()).toList();
    if (given.size() > 1) {
      throw typed.refuse(
          given.get(1),
          "cannot be combined with --"
              + given.getFirst().flagName()
              + "; specify only one of them");
    }
    requireBoth(Flag.DISCOVERY_ENDPOINTS, Flag.DISCOVERY_TOKEN);
    requireBoth(Flag.DISCOVERY_TOKEN, Flag.DISCOVERY_ENDPOINTS);
    if (!typed.stripped(Flag.DISCOVERY_SRV).isEmpty()) {
      return new Discovery.Records(
          typed.stripped(Flag.DISCOVERY_SRV), typed.stripped(Flag.DISCOVERY_SRV_NAME));
    }
    return typed.stripped(Flag.DISCOVERY_ENDPOINTS).isEmpty() ? new Discovery.None() : registry();
  }

  private void requireBoth(Flag given, Flag missing) throws ConfigException {
    if (!typed.stripped(given).isEmpty() && typed.stripped(missing).isEmpty()) {
      throw typed.refuse(given, "requires --" + missing.flagName() + " to be set");
    }
  }

  private Discovery.Registry registry() throws ConfigException {
    String token = typed.stripped(Flag.DISCOVERY_TOKEN);
    if (token.contains("/")) {
      throw typed.refuse(Flag.DISCOVERY_TOKEN, "must not contain a slash");
    }
    var endpoints = typed.list(Flag.DISCOVERY_ENDPOINTS);
    var places = new ArrayList<String>();
    for (String endpoint : endpoints) {
      places.add(place(endpoint));
    }
    return new Discovery.Registry(places, token, tls(endpoints.getFirst()), login());
  }

  /** An endpoint without its scheme. */
  private String place(String endpoint) throws ConfigException {
    try {
      var url = MemberUrl.parse(endpoint.contains("://") ? endpoint : "http://" + endpoint);
      if (!url.isSocketFile()) {
        return url.toString().substring(url.scheme().length() + "://".length());
      }
    } catch (ConfigException e) {
      throw typed.refuse(Flag.DISCOVERY_ENDPOINTS, "'" + endpoint + "' " + e.line());
    }
    throw typed.refuse(Flag.DISCOVERY_ENDPOINTS, "'" + endpoint + "' must have the form host:port");
  }

  /** As in etcd's clients, the first endpoint decides for all. */
  private Optional<TlsSettings> tls(String firstEndpoint) throws ConfigException {
    requireBoth(Flag.DISCOVERY_CERT, Flag.DISCOVERY_KEY);
    requireBoth(Flag.DISCOVERY_KEY, Flag.DISCOVERY_CERT);
    var authorities = typed.file(Flag.DISCOVERY_CACERT);
    var certificate = typed.file(Flag.DISCOVERY_CERT);
    var key = typed.file(Flag.DISCOVERY_KEY);
    boolean skipsVerification = typed.isOn(Flag.DISCOVERY_INSECURE_SKIP_TLS_VERIFY);
    boolean isOn =
        firstEndpoint.startsWith(SECURE)
            || authorities.isPresent()
            || certificate.isPresent()
            || skipsVerification
            || !typed.isOn(Flag.DISCOVERY_INSECURE_TRANSPORT);
    return isOn
        ? Optional.of(
            new TlsSettings(
                Optional.empty(),
                certificate.map(file -> new CertificateFiles(file, key.orElseThrow())),
                authorities,
                false,
                Optional.empty(),
                TlsSettings.Allowed.ALL,
                TlsSettings.Protocols.DEFAULT,
                Optional.of(UNVERIFIED).filter(unused -> skipsVerification)))
        : Optional.empty();
  }

  /** The password may follow the user's name. */
  private Optional<Discovery.Login> login() throws ConfigException {
    String user = typed.settings().text(Flag.DISCOVERY_USER);
    String password = typed.settings().text(Flag.DISCOVERY_PASSWORD);
    int colon = user.indexOf(':');
    if (user.isEmpty()) {
      return Optional.empty();
    }
    if (password.isEmpty() && colon < 0) {
      throw typed.refuse(Flag.DISCOVERY_USER, "requires --discovery-password to be set");
    }
    return Optional.of(
        password.isEmpty()
            ? new Discovery.Login(user.substring(0, colon), user.substring(colon + 1))
            : new Discovery.Login(user, password));
  }
}
