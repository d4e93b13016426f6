package dev.keelson.cli.ui;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.cli.ctl.Advertised;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.MemberPages;
import dev.keelson.cli.ctl.Security;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Settings;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.client.KeelsonException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** {@code ui}: the console for a cluster that a browser cannot use directly. */
public final class UiCommand implements CtlCommand {
  private static final int LAST_PORT = 65_535;
  private static final Flag READ_ONLY =
      Flag.on("read-only", "refuse every change, and hide the controls that make changes");
  private static final Flag PORT =
      Flag.number("port", 0, "the port to listen on at 127.0.0.1; 0 for any free port");

  @Override
  public String name() {
    return "ui";
  }

  @Override
  public String summary() {
    return "serve the web console on this machine, using the client certificate";
  }

  @Override
  public List<Flag> flags() {
    return List.of(PORT, READ_ONLY);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    long port = arguments.number(PORT.name());
    arguments.requireNoWords("ui takes no arguments; use --endpoints");
    if (port < 0 || port > LAST_PORT) {
      throw CtlException.badArgs("--port must be from 0 to " + LAST_PORT);
    }
    if (session.settings().endpoints().stream().anyMatch(one -> one.matches("unixs?:.*"))) {
      throw CtlException.badArgs("ui does not support Unix socket endpoints");
    }
    var members = members(session);
    var endpoints = endpoints(session.settings(), members);
    var forwarder =
        new Forwarder(
            new MemberPages(session.settings()),
            endpoints,
            new ClusterCheck(members.getHeader().getClusterId()),
            tlsFlags(arguments),
            arguments.isOn(READ_ONLY.name()),
            session.terminal()::say);
    try (var server = new UiServer((int) port, forwarder)) {
      session.out().line("Console: " + server.address());
      session
          .terminal()
          .say(
              (forwarder.isReadOnly() ? "Forwarding only reads to " : "Forwarding to ")
                  + String.join(", ", endpoints)
                  + ". Keep the address private: it grants this command's access. Ctrl-C stops.");
      server.serve();
    } catch (ClosedByInterruptException e) {
      // Stopped by the program that runs this command.
    } catch (IOException e) {
      throw CtlException.failed("failed to listen on 127.0.0.1:" + port + ": " + e.getMessage());
    }
    return 0;
  }

  /** The flags with which a command that the page offers connects in the same way as this one. */
  private static List<String> tlsFlags(Arguments arguments) {
    var flags = new ArrayList<String>();
    for (String name : List.of("cacert", "cert", "key")) {
      if (!arguments.text(name).isEmpty()) {
        flags.add("--" + name + "=" + RawText.path(arguments.text(name)).toAbsolutePath());
      }
    }
    if (arguments.isOn("insecure-skip-tls-verify")) {
      flags.add("--insecure-skip-tls-verify");
    }
    if (!arguments.isOn("insecure-transport")) {
      flags.add("--insecure-transport=false");
    }
    return flags;
  }

  /** Empty if the cluster refuses the call. Fails if no endpoint can be reached. */
  private static MemberListResponse members(Session session) throws CtlException {
    try (var own = session.with(session.settings())) {
      var request = MemberListRequest.getDefaultInstance();
      return own.readLocally(ClusterGrpc.getMemberListMethod(), request);
    } catch (KeelsonException e) {
      session
          .terminal()
          .say(
              "Using only --endpoints, because the members could not be listed: "
                  + session.line(e));
      return MemberListResponse.getDefaultInstance();
    }
  }

  /** The given endpoints, then those that the other voters advertise. */
  private static List<String> endpoints(Settings settings, MemberListResponse members)
      throws CtlException {
    var given = settings.endpoints();
    var byAddress = new LinkedHashMap<String, String>();
    given.forEach(endpoint -> byAddress.putIfAbsent(Security.bare(endpoint), endpoint));
    // Never from TLS to plaintext: the calls carry passwords.
    String scheme = settings.security().of(given.getFirst()).isPresent() ? "https://" : "http://";
    Advertised.in(members).stream()
        // That member is reached already. Members with default settings all have the same cluster
        // ID, so no check could tell it from a local one at the address that it advertises.
        .filter(one -> one.member().getID() != members.getHeader().getMemberId())
        .filter(one -> !one.member().getIsLearner() && one.url().startsWith(scheme))
        .forEach(one -> byAddress.putIfAbsent(Security.bare(one.url()), one.url()));
    return List.copyOf(byAddress.values());
  }
}
