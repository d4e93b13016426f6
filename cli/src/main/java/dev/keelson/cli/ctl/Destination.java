package dev.keelson.cli.ctl;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The other cluster of a command that has two, as its flags name it. */
public final class Destination {
  private static final List<Flag> FLAGS =
      List.of(
          Flag.text("dest-cacert", "", "CA certificates for the destination cluster"),
          Flag.text("dest-cert", "", "client certificate for the destination cluster"),
          Flag.text("dest-key", "", "private key of --dest-cert"),
          new Flag(
              "dest-insecure-transport",
              "",
              Flag.Kind.SWITCH,
              "true",
              "connect to the destination without TLS unless its URL or a TLS flag requires it"),
          Flag.text("dest-user", "", "name[:password] for the destination cluster"),
          Flag.text("dest-password", "", "password of --dest-user"));

  private static final Security.Names CERTIFICATES =
      new Security.Names("dest-cacert", "dest-cert", "dest-key", "dest-insecure-transport");

  private Destination() {}

  /** These flags of a command, and those for its other cluster. */
  public static List<Flag> flags(List<Flag> own) {
    var flags = new ArrayList<>(own);
    flags.addAll(FLAGS);
    return List.copyOf(flags);
  }

  /**
   * Opens a session with it.
   *
   * @param usual the login if no flag names one
   */
  public static Session session(
      List<String> named, Arguments arguments, Session own, Optional<Settings.Login> usual)
      throws CtlException {
    return own.with(
        settings(named, arguments, own.settings(), usual),
        own.followUp().ofDestination(arguments, named));
  }

  private static Settings settings(
      List<String> named, Arguments arguments, Settings own, Optional<Settings.Login> usual)
      throws CtlException {
    String user = arguments.text("dest-user");
    List<String> endpoints = Settings.checked(named);
    return new Settings(
        endpoints,
        own.format(),
        own.hex(),
        own.dialTimeout(),
        own.commandTimeout(),
        own.keepAlive(),
        Security.read(arguments, CERTIFICATES, true, endpoints),
        user.isEmpty()
            ? usual
            : Optional.of(
                Settings.login(user, arguments, "dest-password", "Destination Password: ")),
        own.proxy());
  }
}
