package dev.keelson.cli.service;

import dev.keelson.server.KeelsonServer;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the member's state to systemd, for units with {@code Type=notify}. Also logs the line for
 * which other launchers wait.
 */
public final class ServiceManager {
  private static final Logger log = LoggerFactory.getLogger(ServiceManager.class);

  /** The service manager's socket, see sd_notify(3). */
  private static final String VARIABLE = "NOTIFY_SOCKET";

  private final String address;

  private ServiceManager(String address) {
    this.address = address;
  }

  public static ServiceManager of(Map<String, String> environment) {
    return new ServiceManager(environment.getOrDefault(VARIABLE, ""));
  }

  /** Reports that the member is started, once it serves clients; never without a quorum. */
  public void started(KeelsonServer member) throws InterruptedException {
    if (!member.awaitServing()) {
      return;
    }
    log.info("ready to serve client requests"); // etcd's words
    if (!address.isEmpty()) {
      notifyManager("READY=1");
    }
  }

  /** Reports that the member stops, before it transfers its leadership. */
  public void stopping() {
    if (!address.isEmpty()) {
      notifyManager("STOPPING=1");
    }
  }

  /** Sends a state. A failure is logged, as it is no reason to stop a member that serves. */
  private void notifyManager(String state) {
    if (!NotifySocket.send(address, state)) {
      log.warn("failed to send {} to the service manager: {}={}", state, VARIABLE, address);
    }
  }
}
