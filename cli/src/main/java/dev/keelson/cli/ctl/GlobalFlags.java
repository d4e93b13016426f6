package dev.keelson.cli.ctl;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The flags of all commands. Each is an environment variable, too. */
final class GlobalFlags {
  /** Those that the help of every command shows. */
  static final List<Flag> COMMON =
      List.of(
          Flag.list(
              "endpoints", "127.0.0.1:2379", "comma-separated client endpoints of the members"),
          Flag.text("write-out", "simple", "output format: simple, json, fields, table or protobuf")
              .shortened("w"),
          Flag.on("hex", "print keys and values as hexadecimal bytes"),
          Flag.text("user", "", "name[:password]; prompts for the password if it is omitted"),
          Flag.text("password", "", "password, if --user does not include it"),
          Flag.text("cacert", "", "CA certificate file for verifying the members"),
          Flag.text("cert", "", "client certificate file"),
          Flag.text("key", "", "private key file of --cert"),
          Flag.duration("command-timeout", "5s", "timeout for each request"),
          Flag.duration("dial-timeout", "2s", "timeout for connecting to a member"),
          Flag.on("help", "show this help").shortened("h"));

  private static final List<Flag> OTHERS =
      List.of(
          Flag.on(
              "insecure-skip-tls-verify",
              "use TLS without verifying the server certificate (for tests only)"),
          new Flag(
              "insecure-transport",
              "",
              Flag.Kind.SWITCH,
              "true",
              "connect without TLS unless an https:// endpoint or a TLS flag requires it"),
          Flag.text("auth-jwt-token", "", "JWT to use instead of --user and --password"),
          Flag.text("discovery-srv", "", "discover endpoints from this domain's DNS SRV records")
              .shortened("d"),
          Flag.text("discovery-srv-name", "", "service name suffix for --discovery-srv"),
          new Flag(
              "insecure-discovery",
              "",
              Flag.Kind.SWITCH,
              "true",
              "also accept SRV records of endpoints without TLS"),
          Flag.duration("keepalive-time", "10s", "idle time before a keepalive ping; at least 10s"),
          Flag.duration("keepalive-timeout", "5s", "timeout for a keepalive ping"),
          Flag.number("max-request-bytes", 0, "ignored; the server's request size limit applies"),
          Flag.number("max-recv-bytes", 0, "ignored; the client does not limit the response size"),
          Flag.on("debug", "print the settings to standard error"));

  static final List<Flag> ALL = Stream.concat(COMMON.stream(), OTHERS.stream()).toList();

  private GlobalFlags() {}

  static List<Flag> of(Program program) {
    if (program != Program.ETCDUTL) {
      return ALL;
    }
    var flags = new ArrayList<>(ALL);
    flags.add(Flag.duration("timeout", "10s", "ignored; accepted for compatibility"));
    return flags;
  }
}
