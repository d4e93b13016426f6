package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.cli.ctl.Advertised;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.MemberPages;
import dev.keelson.cli.ctl.PortProbe;
import dev.keelson.cli.ctl.Security;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Settings;
import dev.keelson.cli.migrate.Checks.Finding;
import dev.keelson.cli.migrate.Checks.Level;
import dev.keelson.cli.migrate.ClientAddress.Protection;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.maintenance.diagnosis.MetricsPage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that the old cluster's clients can use the addresses that the new members take over, and
 * that nobody else can. It acts as such a client, with the flags for the old cluster. Used once.
 */
final class ServiceCheck {
  private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final Session client;
  private final Settings destination;
  private final Cluster target;
  private final Timing timing;
  private final List<String> advertised;
  private final List<String> ignored;
  private final List<String> oldUrls;
  private final Set<Finding> findings = new LinkedHashSet<>();

  /** Takes the client URLs that the old members advertise, as far as they are known. */
  ServiceCheck(
      Session client,
      Settings destination,
      Cluster target,
      List<String> advertised,
      List<String> ignored,
      Timing timing) {
    this.client = client;
    this.destination = destination;
    this.target = target;
    this.timing = timing;
    this.advertised = advertised;
    this.ignored = ignored;
    var urls = new LinkedHashSet<>(client.settings().endpoints());
    urls.addAll(advertised);
    this.oldUrls = urls.stream().filter(url -> !url.startsWith("unix")).toList();
  }

  /** Whether the old cluster requires client certificates at all https URLs that respond. */
  boolean findsMutualTls() throws CtlException {
    var observed = new TreeSet<Protection>();
    for (String url : oldUrls) {
      if (usesTls(url) && PortProbe.of(url) == PortProbe.OPEN) {
        protectionAt(url, true).ifPresent(observed::add);
      }
    }
    return observed.equals(Set.of(Protection.MUTUAL_TLS));
  }

  private boolean usesTls(String url) throws CtlException {
    return client.settings().security().of(url).isPresent();
  }

  /**
   * Compares the addresses and their TLS.
   *
   * @param hadMutualTls the recorded {@link #findsMutualTls}, for old URLs that no longer respond
   */
  List<Finding> before(boolean hadMutualTls) throws InterruptedException, CtlException {
    var addresses = newAddresses(false);
    var takeovers = addresses.stream().filter(ClientAddress::isTakeover).toList();
    var usual = usualProtection(hadMutualTls ? Protection.MUTUAL_TLS : Protection.TLS);
    for (var address : addresses) {
      if (address.state().equals("nonlocal")) {
        problem(
            ("the new member at %s cannot listen on %s, because its machine does not have that"
                 + " address. Correct its --takeover-client-urls, or add --ignore-urls=%2$s if you"
                 + " move the address in the cut-over")
                .formatted(address.endpoint(), address.url()));
      } else if (address.isTakeover()) {
        compare(address, usual);
      } else if (address.protection().compareTo(usual) < 0) {
        note(
            "the new cluster serves %s with %s, but the old cluster requires %s"
                .formatted(address.url(), address.protection().text, usual.text));
      }
    }
    var taken = takeovers.stream().flatMap(address -> address.fromHere(oldUrls).stream()).toList();
    var left =
        oldUrls.stream()
            .filter(url -> taken.stream().noneMatch(other -> ClientAddress.isSame(url, other)))
            .map(Security::bare)
            .distinct()
            .toList();
    if (!left.isEmpty()) {
      note(
          "no new member is known to take over "
              + String.join(", ", left)
              + ": clients that use only that will fail");
    }
    return List.copyOf(findings);
  }

  /**
   * The weakest protection at the old cluster's known URLs. Without a response, the advertised
   * schemes decide.
   */
  private Protection usualProtection(Protection withTls) throws CtlException {
    var observed = new TreeSet<Protection>();
    var assumed = new TreeSet<Protection>();
    for (String url : oldUrls) {
      boolean tls = usesTls(url);
      if (advertised.isEmpty() || advertised.contains(url)) {
        assumed.add(tls ? withTls : Protection.NONE);
      }
      protectionAt(url, tls).ifPresent(observed::add);
    }
    return (observed.isEmpty() ? assumed : observed).stream().findFirst().orElse(Protection.NONE);
  }

  private void compare(ClientAddress address, Protection usual) throws CtlException {
    var url = address.fromHere(oldUrls);
    boolean tls = address.protection() != Protection.NONE;
    var old = url.isPresent() ? protectionAt(url.get(), tls) : Optional.<Protection>empty();
    if (old.isEmpty() && url.isPresent()) {
      old = protectionAt(url.get(), !tls);
    }
    boolean isAdvertised =
        url.isPresent()
            && oldUrls.stream().anyMatch(known -> ClientAddress.isSame(known, url.get()));
    if (old.isPresent()
        ? old.get() != address.protection()
        : (isAdvertised || !address.isLoopback()) && address.protection().compareTo(usual) < 0) {
      problem(
          ("the new member at %s would serve %s with %s, but the old cluster uses %s. Restart it"
                  + " with the old member's scheme in --takeover-client-urls, and with the same TLS"
                  + " flags")
              .formatted(
                  address.endpoint(),
                  address.url(),
                  address.protection().text,
                  old.orElse(usual).text));
    } else if (old.isPresent() && tls) {
      checkCertificates(address, url.orElseThrow());
    } else if (old.isPresent()) {
      findings.add(new Finding(Level.OK, "the new cluster takes over " + url.orElseThrow()));
    } else if (url.isPresent()
        && PortProbe.of(url.get()) == PortProbe.REFUSED
        && oldUrls.stream().anyMatch(known -> PortProbe.of(known) == PortProbe.OPEN)
        && oldUrls.stream()
            .map(ClientAddress::portOf)
            .noneMatch(ClientAddress.portOf(address.url())::equals)) {
      problem(
          ("the new member at %s would take over %s, which the old cluster does not serve."
                  + " Correct its --takeover-client-urls")
              .formatted(address.endpoint(), address.url()));
    } else {
      note(
          ("%s (%s) of the new member at %s was not compared, because no old member responds"
                  + " there from this machine")
              .formatted(address.url(), address.protection().text, address.endpoint()));
    }
  }

  /** Empty if nothing responds to that scheme. etcd can serve both on one port. */
  private Optional<Protection> protectionAt(String address, boolean tls) throws CtlException {
    String url = (tls ? "https://" : "http://") + Security.bare(address);
    if (responds(client.settings().ofStranger(), url)) {
      return Optional.of(tls ? Protection.TLS : Protection.NONE);
    }
    return tls && responds(client.settings(), url)
        ? Optional.of(Protection.MUTUAL_TLS)
        : Optional.empty();
  }

  private static boolean responds(Settings settings, String url) throws CtlException {
    return new MemberPages(settings).getOrEmpty(url, "/version").contains("etcdserver");
  }

  /** A member has the same certificate and CAs on all of its client addresses. */
  private void checkCertificates(ClientAddress address, String url) throws CtlException {
    if (destination.security().of(address.endpoint()).isEmpty()
        || !responds(client.settings(), url)) {
      note(
          "the certificates for %s were not compared, which needs an https endpoint of both members"
              .formatted(url));
      return;
    }
    try {
      var _ = new MemberPages(client.settings()).versionAs(url, address.endpoint());
      findings.add(
          new Finding(
              Level.OK,
              "the new cluster takes over %s with %s".formatted(url, address.protection().text)));
    } catch (IOException e) {
      problem(
          ("clients of %s would fail the TLS handshake with the new member at %s (%s). Give"
                  + " it the old member's certificate and CA")
              .formatted(url, address.endpoint(), e.getMessage()));
    }
  }

  /** Reads from each address that was taken over. */
  List<Finding> after() throws InterruptedException, CtlException {
    long targetId = DistinctClusters.idOf(target);
    long deadline = timing.nanos() + TAKEOVER_TIMEOUT.toNanos();
    while (true) {
      findings.clear();
      for (var address : newAddresses(true)) {
        if (address.isTakeover()) {
          call(address, targetId);
        }
      }
      if (findings.stream().noneMatch(found -> found.level() == Level.PROBLEM)
          || timing.nanos() - deadline > 0) {
        return List.copyOf(findings);
      }
      timing.pause(PAUSE);
    }
  }

  private void call(ClientAddress address, long targetId) {
    if (!address.state().equals("taken")) {
      problem(
          "the new member at %s cannot listen on %s: stop the process that does"
              .formatted(address.endpoint(), address.url()));
      return;
    }
    // The flags are known to suit only the old cluster's own URLs.
    var url =
        address
            .fromHere(oldUrls)
            .filter(found -> PortProbe.of(found) == PortProbe.OPEN)
            .map(
                found ->
                    oldUrls.stream()
                        .filter(known -> ClientAddress.isSame(known, found))
                        .findFirst()
                        .orElse(found));
    if (url.isEmpty() && address.fromHere(oldUrls).filter(this::isNamed).isPresent()) {
      problem(
          "the new member at %s listens on %s, but this machine cannot connect to it"
              .formatted(address.endpoint(), address.url()));
      return;
    }
    if (url.isEmpty()) {
      note(
          "the new member at %s listens on %s, which this machine cannot call"
              .formatted(address.endpoint(), address.url()));
      return;
    }
    try (var one = client.at(new Advertised(url.get(), Member.getDefaultInstance(), targetId))) {
      var _ =
          one.read(
              KVGrpc.getRangeMethod(),
              RangeRequest.newBuilder().setKey(Calls.ZERO).setCountOnly(true).build());
      findings.add(
          new Finding(
              Level.OK, "the new cluster serves the old cluster's clients at " + url.get()));
    } catch (CtlException | KeelsonException e) {
      findings.add(
          new Finding(
              oldUrls.contains(url.get()) ? Level.PROBLEM : Level.NOTE,
              "a read at %s with the old cluster's flags failed: %s"
                  .formatted(url.get(), e.getMessage())));
    }
  }

  private boolean isNamed(String url) {
    return client.settings().endpoints().stream()
        .anyMatch(named -> ClientAddress.isSame(named, url));
  }

  private List<ClientAddress> newAddresses(boolean isCutOver)
      throws InterruptedException, CtlException {
    var missing = new LinkedHashMap<String, Member>();
    var endpoints = new LinkedHashSet<>(destination.endpoints());
    for (Member member : Calls.members(target)) {
      missing.put(Long.toHexString(member.getID()), member);
      endpoints.addAll(member.getClientURLsList());
    }
    var addresses = new ArrayList<ClientAddress>();
    for (String endpoint : endpoints) {
      var metrics = missing.isEmpty() ? MetricsPage.EMPTY : metricsAt(endpoint);
      var own = ClientAddress.in(metrics, endpoint);
      for (var id : metrics.named("etcd_server_id")) {
        if (!own.isEmpty() && missing.remove(id.label("server_id")) != null) {
          own.stream().filter(address -> !ignored.contains(address.url())).forEach(addresses::add);
        }
      }
    }
    boolean takesOver = addresses.stream().anyMatch(ClientAddress::isTakeover);
    for (Member member : missing.values()) {
      var urls = member.getClientURLsList();
      // It probably has a takeover URL like the others, and clients may know only that one.
      if (isCutOver
          && takesOver
          && !urls.isEmpty()
          && urls.stream()
              .allMatch(url -> !ignored.contains(url) && PortProbe.of(url) == PortProbe.REFUSED)) {
        problem(
            ("the new member %s is not running, so it serves no address of the old cluster."
                    + " Start it, or add --ignore-urls=%s")
                .formatted(member.getName(), urls.getFirst()));
      } else {
        note(
            ("the client addresses of %s were not checked: only a running member of Keelson"
                    + " 0.3.0 or later reports them")
                .formatted(member.getName()));
      }
    }
    return addresses;
  }

  private MetricsPage metricsAt(String endpoint) throws CtlException {
    var pages = new MemberPages(destination);
    String text = pages.getOrEmpty(endpoint, "/metrics");
    boolean retries = text.isEmpty() && PortProbe.of(endpoint) == PortProbe.OPEN;
    return MetricsPage.parse(retries ? pages.getOrEmpty(endpoint, "/metrics") : text);
  }

  private void note(String text) {
    findings.add(new Finding(Level.NOTE, text));
  }

  private void problem(String text) {
    findings.add(new Finding(Level.PROBLEM, text));
  }
}
