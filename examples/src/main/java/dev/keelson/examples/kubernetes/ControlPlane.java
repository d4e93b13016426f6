package dev.keelson.examples.kubernetes;

import dev.keelson.embedded.ClientCertificate;
import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The API server, the controller manager and the scheduler of Kubernetes, with the flags that have
 * no default for them. They run in a {@link Scratch}, and end with it.
 */
public final class ControlPlane implements AutoCloseable {
  /** The API server lists it for others, but nobody calls it: an address of the documentation. */
  private static final String ADVERTISED = "192.0.2.1";

  private final Programs programs;
  private final Scratch scratch;
  private final ReservedPort port;
  private final Credentials credentials;
  private final Api api;

  public ControlPlane(Programs programs, Scratch scratch) throws IOException {
    this.programs = programs;
    this.scratch = scratch;
    this.port = ReservedPort.any();
    this.credentials = Credentials.in(scratch.directory(), server());
    this.api = new Api(server(), credentials.authority(), credentials.token());
  }

  URI server() {
    return URI.create("https://" + port.endpoint());
  }

  /** The command line, for the administrator. */
  public Kubectl kubectl() {
    return new Kubectl(
        programs.kubectl(), credentials.config(), scratch.directory().resolve("cache"));
  }

  public Api api() {
    return api;
  }

  /** Starts the API server on these members of a store with TLS. */
  void startApiServer(List<String> endpoints, ClientCertificate own) throws IOException {
    startApiServer(
        endpoints,
        List.of(
            "--etcd-cafile=" + own.authority(),
            "--etcd-certfile=" + own.certificate(),
            "--etcd-keyfile=" + own.key()));
  }

  /** Starts the API server on these members, with more flags. */
  public void startApiServer(List<String> endpoints, List<String> more) throws IOException {
    start(
        programs.apiServer(),
        more,
        List.of(
            "--etcd-servers=" + String.join(",", endpoints),
            "--bind-address=127.0.0.1",
            "--secure-port=" + port.number(),
            "--advertise-address=" + ADVERTISED,
            "--service-cluster-ip-range=10.96.0.0/16",
            "--authorization-mode=RBAC",
            "--token-auth-file=" + credentials.tokens(),
            "--tls-cert-file=" + credentials.server().certificate(),
            "--tls-private-key-file=" + credentials.server().key(),
            "--service-account-issuer=https://kubernetes.default.svc",
            "--service-account-key-file=" + credentials.accounts().certificate(),
            "--service-account-signing-key-file=" + credentials.accounts().key()));
  }

  /**
   * Starts what needs the API server. Each is the only one of its kind, and need not be elected.
   *
   * @param more flags for both
   */
  public void startControllers(List<String> more) throws IOException {
    start(
        programs.controllerManager(),
        more,
        List.of(
            "--kubeconfig=" + credentials.config(),
            "--root-ca-file=" + credentials.authority(),
            "--service-account-private-key-file=" + credentials.accounts().key(),
            "--leader-elect=false",
            "--secure-port=0"));
    start(
        programs.scheduler(),
        more,
        List.of("--kubeconfig=" + credentials.config(), "--leader-elect=false", "--secure-port=0"));
  }

  /** Whether the API server has started. Throws if it never will. */
  public boolean isReady() throws IOException, InterruptedException {
    requireAlive();
    return api.isReady();
  }

  /** Throws if a program has ended by itself. */
  void requireAlive() {
    scratch.requireAlive();
  }

  /** How many pods of a deployment are ready. */
  public int readyPods(String deployment) throws IOException, InterruptedException {
    requireAlive();
    var status =
        api.get("/apis/apps/v1/namespaces/default/deployments/" + deployment)
            .getAsJsonObject("status");
    return status.has("readyReplicas") ? status.get("readyReplicas").getAsInt() : 0;
  }

  private void start(Path program, List<String> more, List<String> flags) throws IOException {
    scratch.start(program, Stream.concat(flags.stream(), more.stream()).toList());
  }

  @Override
  public void close() {
    api.close();
    port.close();
  }
}
