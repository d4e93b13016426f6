package dev.keelson.cli.ctl;

import dev.keelson.api.net.HttpsProxy;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.client.Transport.KeepAlive;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of all commands.
 *
 * @param endpoints as they were given: {@code host:port} or a URL
 * @param dialTimeout how long to try to reach a first member
 * @param commandTimeout the limit of a call
 */
public record Settings(
    List<String> endpoints,
    Format format,
    boolean hex,
    Duration dialTimeout,
    Duration commandTimeout,
    KeepAlive keepAlive,
    Security security,
    Optional<Login> login,
    HttpsProxy proxy) {

  /** The user and password, or a token in place of both. */
  record Login(String user, String password, String token) {}

  /** Members refuse more frequent probes, so that gRPC's own clients send none either. */
  private static final Duration LEAST_SILENCE = Duration.ofSeconds(10);

  static Settings read(Arguments arguments, Map<String, String> environment) throws CtlException {
    List<String> endpoints = endpoints(arguments);
    boolean verifies = !arguments.isOn("insecure-skip-tls-verify");
    return new Settings(
        endpoints,
        format(arguments.text("write-out")),
        arguments.isOn("hex"),
        arguments.timeout("dial-timeout"),
        arguments.timeout("command-timeout"),
        keepAlive(arguments),
        Security.read(arguments, Security.Names.OWN, verifies, endpoints),
        login(arguments),
        HttpsProxy.of(environment));
  }

  /** The same settings for other members. */
  public Settings at(List<String> others) {
    return new Settings(
        others, format, hex, dialTimeout, commandTimeout, keepAlive, security, login, proxy);
  }

  /** The same settings without a password or token. */
  public Settings withoutLogin() {
    return withLogin(Optional.empty());
  }

  /** The settings of a client that has no credentials or certificate, and trusts every server. */
  public Settings ofStranger() throws CtlException {
    return new Settings(
        endpoints,
        format,
        hex,
        dialTimeout,
        commandTimeout,
        keepAlive,
        Security.unverified(),
        Optional.empty(),
        proxy);
  }

  Settings withLogin(Optional<Login> other) {
    return new Settings(
        endpoints, format, hex, dialTimeout, commandTimeout, keepAlive, security, other, proxy);
  }

  /** The same settings with another limit for a call. */
  Settings within(Duration limit) {
    return new Settings(
        endpoints, format, hex, dialTimeout, limit, keepAlive, security, login, proxy);
  }

  private static Format format(String name) throws CtlException {
    return Format.named(name)
        .orElseThrow(
            () ->
                new CtlException(
                    CtlException.BAD_FEATURE,
                    "--write-out=" + name + ": must be simple, json, fields, table or protobuf"));
  }

  private static KeepAlive keepAlive(Arguments arguments) {
    Duration silence = arguments.duration("keepalive-time");
    return new KeepAlive(
        silence.compareTo(LEAST_SILENCE) < 0 ? LEAST_SILENCE : silence,
        arguments.timeout("keepalive-timeout"));
  }

  private static List<String> endpoints(Arguments arguments) throws CtlException {
    String domain = arguments.text("discovery-srv");
    return checked(
        domain.isEmpty() ? arguments.items("endpoints") : Discovery.endpoints(domain, arguments));
  }

  /** Refuses what is no endpoint. */
  static List<String> checked(List<String> all) throws CtlException {
    for (String one : all.isEmpty() ? List.of("") : all) {
      if (!Address.of(one).isValid()) {
        throw CtlException.badArgs("--endpoints: '" + one + "' is not host:port");
      }
    }
    return all;
  }

  private static Optional<Login> login(Arguments arguments) throws CtlException {
    String token = arguments.text("auth-jwt-token");
    String user = arguments.text("user");
    if (!token.isEmpty()) {
      return Optional.of(new Login("", "", token));
    }
    return user.isEmpty()
        ? Optional.empty()
        : Optional.of(login(user, arguments, "password", "Password: "));
  }

  /**
   * Reads {@code name[:password]}. The password may also be another flag, or be typed.
   *
   * @param flag the name of that flag
   */
  static Login login(String user, Arguments arguments, String flag, String prompt)
      throws CtlException {
    int colon = Arguments.utf8("the user", user).indexOf(':');
    String password = Arguments.utf8("the password", arguments.text(flag));
    if (!password.isEmpty() || (arguments.isGiven(flag) && colon < 0)) {
      return new Login(user, password, "");
    }
    return colon < 0
        ? new Login(user, Terminal.password(prompt), "")
        : new Login(user.substring(0, colon), user.substring(colon + 1), "");
  }
}
