package dev.keelson.server.bootstrap.discovery;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc.KVBlockingStub;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.server.config.Discovery;
import dev.keelson.tls.HandshakeFailure;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers a member of a new cluster with a cluster that runs already, and waits there for the
 * others. The keys are those of etcd's discovery: {@code _config/size} has the number of members,
 * {@code members/ID} the name and peer URLs of each. Blocks.
 */
public final class ClusterRegistry implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClusterRegistry.class);
  private static final String ROOT = "/_etcd/registry/";
  private static final String HANDSHAKE = "TLS handshake failed";
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

  /** Another attempt would end in the same way. */
  private static final Set<Status.Code> FINAL =
      Set.of(
          Status.Code.PERMISSION_DENIED, Status.Code.INVALID_ARGUMENT, Status.Code.UNIMPLEMENTED);

  private final String directory;
  private final RegistryConnection connection;
  private final Consumer<Duration> rest;

  /**
   * Nothing is connected to yet.
   *
   * @param rest waits before the next look
   */
  public ClusterRegistry(Discovery.Registry setting, Consumer<Duration> rest)
      throws DiscoveryException {
    this.directory = ROOT + setting.token() + "/";
    this.connection = new RegistryConnection(setting);
    this.rest = rest;
  }

  /**
   * Registers a member and waits until all are there.
   *
   * @param member as in --initial-cluster
   * @return the whole cluster, as in --initial-cluster
   * @throws DiscoveryException if the cluster was not announced, or is complete without this member
   */
  public String join(long memberId, String member) throws DiscoveryException {
    String own = directory + "members/" + Long.toHexString(memberId);
    int size = size();
    requirePlace(members(), own, size);
    ask(kv -> kv.put(PutRequest.newBuilder().setKey(utf8(own)).setValue(utf8(member)).build()));
    int known = 0;
    while (true) {
      var members = members();
      requirePlace(members, own, size);
      if (members.size() >= size) {
        return members.stream()
            .limit(size)
            .map(one -> one.getValue().toStringUtf8().strip())
            .collect(Collectors.joining(","));
      }
      if (members.size() != known) {
        known = members.size();
        log.info("discovery: {} of {} members are registered in {}", known, size, directory);
      }
      rest("not all members are registered");
    }
  }

  private int size() throws DiscoveryException {
    String key = directory + "_config/size";
    var found =
        ask(kv -> kv.range(RangeRequest.newBuilder().setKey(utf8(key)).build())).getKvsList();
    if (found.isEmpty()) {
      throw new DiscoveryException(
          "the cluster size is not set: put the number of members in the key " + key);
    }
    String text = found.getFirst().getValue().toStringUtf8().strip();
    if (!text.matches("[1-9]\\d{0,3}")) {
      throw new DiscoveryException(key + " is '" + text + "', which is not a valid cluster size");
    }
    return Integer.parseInt(text);
  }

  /** In the order in which they registered. */
  private List<KeyValue> members() throws DiscoveryException {
    String first = directory + "members/";
    String end = directory + "members0"; // the character after the slash
    var request = RangeRequest.newBuilder().setKey(utf8(first)).setRangeEnd(utf8(end)).build();
    return ask(kv -> kv.range(request)).getKvsList().stream()
        .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
        .toList();
  }

  /** More may register at once than the cluster has; the first ones count. */
  private void requirePlace(List<KeyValue> members, String own, int size)
      throws DiscoveryException {
    boolean isComplete = members.size() >= size;
    if (isComplete
        && members.stream().limit(size).noneMatch(one -> one.getKey().equals(utf8(own)))) {
      throw new DiscoveryException(
          "the cluster is full: %d other members have already registered".formatted(size));
    }
  }

  /** Asks until there is an answer: a member that finds no cluster has nothing else to do. */
  private <T> T ask(Function<KVBlockingStub, T> request) throws DiscoveryException {
    var logged = new HashSet<String>();
    while (true) {
      try {
        return request.apply(connection.kv());
      } catch (StatusRuntimeException e) {
        String reason = connection.endpoint() + ": " + describe(e);
        if (FINAL.contains(e.getStatus().getCode())) {
          throw new DiscoveryException(reason, e);
        }
        // Once for each kind of failure: a cluster that was down may then fail the handshake.
        if (logged.add(e.getStatus().getCode() + " " + reason.contains(HANDSHAKE))) {
          log.warn("discovery failed, retrying: {}", reason);
        }
        connection.next();
        rest(reason);
      }
    }
  }

  private static String describe(StatusRuntimeException failure) {
    var causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
      return "%s: the server's certificate is not trusted (%s); check --discovery-cacert"
          .formatted(HANDSHAKE, HandshakeFailure.reason(failure));
    }
    return causes.stream().anyMatch(SSLException.class::isInstance)
        ? HANDSHAKE + ": " + HandshakeFailure.reason(failure)
        : String.valueOf(failure.getMessage());
  }

  private void rest(String reason) throws DiscoveryException {
    rest.accept(BETWEEN_LOOKS);
    if (Thread.currentThread().isInterrupted()) {
      throw new DiscoveryException("interrupted while waiting: " + reason);
    }
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Override
  public void close() {
    connection.close();
  }
}
