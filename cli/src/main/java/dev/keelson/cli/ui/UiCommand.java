package dev.keelson.cli.ui;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.MemberPages;
import dev.keelson.cli.ctl.Security;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.client.KeelsonException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.LinkedHashMap;
import java.util.List;

/** {@code ui}: the console for a cluster that a browser cannot use directly. */
public final class UiCommand implements CtlCommand {
  private static final int LAST_PORT = 65_535;
  private static final Flag PORT =
      Flag.number("port", 0, "the port to listen on at 127.0.0.1; 0 for any free port");

  @Override
  public String name() {
    return "ui";
  }

  @Override
  public String synopsis() {
    return "";
  }

  @Override
  public String summary() {
    return "serve the web console on this machine, using the client certificate";
  }

  @Override
  public List<Flag> flags() {
    return List.of(PORT);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    long port = arguments.number(PORT.name());
    if (!arguments.words().isEmpty()) {
      throw new CtlException(CtlException.BAD_ARGS, "ui takes no arguments; use --endpoints");
    }
    if (port < 0 || port > LAST_PORT) {
      throw new CtlException(CtlException.BAD_ARGS, "--port must be from 0 to " + LAST_PORT);
    }
    if (session.settings().endpoints().stream().anyMatch(one -> one.matches("unixs?:.*"))) {
      throw new CtlException(CtlException.BAD_ARGS, "ui does not support Unix socket endpoints");
    }
    var endpoints = endpoints(session);
    var forwarder =
        new Forwarder(new MemberPages(session.settings()), endpoints, session.terminal()::say);
    try (var server = new UiServer((int) port, forwarder)) {
      session.out().line("Console: " + server.address());
      session
          .terminal()
          .say(
              "Forwarding to "
                  + String.join(", ", endpoints)
                  + ". Keep the address private: it grants this command's access. Ctrl-C stops.");
      server.serve();
    } catch (ClosedByInterruptException e) {
      // Stopped by the program that runs this command.
    } catch (IOException e) {
      throw new CtlException(
          CtlException.FAILED, "failed to listen on 127.0.0.1:" + port + ": " + e.getMessage());
    }
    return 0;
  }

  /** The given endpoints, then those that the members advertise. Fails if none can be reached. */
  private static List<String> endpoints(Session session) throws CtlException {
    var given = session.settings().endpoints();
    var byAddress = new LinkedHashMap<String, String>();
    given.forEach(endpoint -> byAddress.putIfAbsent(Security.bare(endpoint), endpoint));
    // Never from TLS to plaintext: the calls carry passwords.
    String scheme =
        session.settings().security().of(given.getFirst()).isPresent() ? "https://" : "http://";
    try (var own = session.at(given)) {
      var request = MemberListRequest.getDefaultInstance();
      own
          .await(own.client().raw().readLocally(ClusterGrpc.getMemberListMethod(), request))
          .getMembersList()
          .stream()
          .filter(member -> !member.getIsLearner())
          .flatMap(member -> member.getClientURLsList().stream())
          .filter(url -> url.startsWith(scheme))
          .forEach(url -> byAddress.putIfAbsent(Security.bare(url), url));
    } catch (KeelsonException e) {
      session
          .terminal()
          .say(
              "Using only --endpoints, because the members could not be listed: "
                  + session.line(e));
    }
    return List.copyOf(byAddress.values());
  }
}
