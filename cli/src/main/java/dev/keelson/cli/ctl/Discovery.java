package dev.keelson.cli.ctl;

import dev.keelson.client.EndpointSource;
import java.util.ArrayList;
import java.util.List;

/** Finds members by DNS. */
final class Discovery {
  private Discovery() {}

  /** The members with TLS, followed by those without it if these are allowed. */
  static List<String> endpoints(String domain, Arguments arguments) throws CtlException {
    String service = arguments.text("discovery-srv-name");
    var found = new ArrayList<String>();
    String why = add(found, domain, service, true);
    if (arguments.isOn("insecure-discovery")) {
      why = add(found, domain, service, false);
    }
    if (found.isEmpty()) {
      throw CtlException.failed("--discovery-srv=" + domain + ": " + why);
    }
    return found;
  }

  private static String add(List<String> found, String domain, String service, boolean tls) {
    try {
      found.addAll(EndpointSource.dnsSrv(domain, service, tls).endpoints());
      return "no SRV records found";
    } catch (IllegalStateException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
