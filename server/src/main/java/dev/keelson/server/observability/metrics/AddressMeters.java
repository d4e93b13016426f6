package dev.keelson.server.observability.metrics;

import dev.keelson.server.config.MemberUrl;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/** The client addresses of a member, which doctor and a cut-over check. */
record AddressMeters(MetricSources sources) {
  void register(MetricFamilies families) {
    var listeners = sources.config().listeners();
    families.gauges(
        "keelson_client_address",
        "1 for each client URL. The state is listening, or for a takeover URL: pending before the"
            + " cut-over, taken, failed if it cannot be bound, nonlocal if the machine lacks the"
            + " address, or unused without a migration.",
        List.of("url", "security", "state"),
        sink -> {
          listeners.listenClientUrls().stream()
              .distinct()
              .forEach(url -> sink.value(1, url.toString(), security(url), "listening"));
          listeners.takeoverClientUrls().stream()
              .distinct()
              .forEach(url -> sink.value(1, url.toString(), security(url), takeoverState(url)));
        });
  }

  private String security(MemberUrl url) {
    if (!url.isTls()) {
      return "none";
    }
    var tls = sources.config().security().clients();
    return tls.clientCertificates() || tls.authorities().isPresent() ? "mutual_tls" : "tls";
  }

  private String takeoverState(MemberUrl url) {
    var store = sources.store();
    if (sources.hasTakenOver().test(url.socketAddress())) {
      return "taken";
    }
    if (store.hasReplacedSource()) {
      return "failed";
    }
    if (!isLocal(url)) {
      return "nonlocal";
    }
    return store.standby().isStandby() ? "pending" : "unused";
  }

  /** The old cluster still has the port, so only the host can be tried. */
  private static boolean isLocal(MemberUrl url) {
    try (var socket = new Socket()) {
      if (url.socketAddress() instanceof InetSocketAddress address) {
        socket.bind(new InetSocketAddress(address.getAddress(), 0));
      }
      return true;
    } catch (IOException e) {
      return !(e instanceof BindException);
    }
  }
}
