package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.MembersAnswer;
import dev.keelson.api.peer.MembersRequest;
import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.MemberTableCodec;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.cluster.Returning;
import dev.keelson.tls.HandshakeFailure;
import dev.keelson.tls.TlsContexts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks a peer for the members, before this process is one. Blocks. */
public final class MemberQuery {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPeerTransport.class);

  private static final int MAX_LOGGED_CAUSES = 8;

  private final Optional<TlsContexts> tls;
  private final Origin origin;

  /** The logged causes of failed handshakes, by peer URL, until that peer responds. */
  private final Map<String, Set<String>> logged = new ConcurrentHashMap<>();

  /**
   * Creates a thread-safe query. Reuse it for retries, so that it logs each TLS failure only once.
   *
   * @param tls for URLs with https
   */
  public MemberQuery(Optional<TlsContexts> tls, Origin origin) {
    this.tls = tls;
    this.origin = origin;
  }

  public MemberQuery(Optional<TlsContexts> tls) {
    this(tls, Origin.UNKNOWN);
  }

  public Origin origin() {
    return origin;
  }

  public Optional<TlsContexts> tls() {
    return tls;
  }

  /**
   * What a member says to a process that is none.
   *
   * @param by its id
   * @param waitsFor why the process is no member again; empty if only the leader could tell
   * @param etcd of one that is no member yet itself, and was started on etcd's data
   * @param termLeader the leader of its term, even if that leads no more; 0 if unknown
   * @param snapshotIndex it can send a snapshot of at least this index for a repair; 0 if it cannot
   */
  public record Answer(
      long by,
      MemberTable members,
      Optional<NotReadyReason> waitsFor,
      Optional<EtcdData> etcd,
      long termLeader,
      long snapshotIndex) {
    /** Of a member. */
    public Answer(long by, MemberTable members, Optional<NotReadyReason> waitsFor) {
      this(by, members, waitsFor, Optional.empty(), 0, 0);
    }

    /** To a plain query, 0.2.0 and earlier never report that they have none. */
    public boolean hasLeader() {
      return waitsFor.filter(reason -> reason.code() == NotReadyReason.Code.NO_LEADER).isEmpty();
    }
  }

  /** The members as the peer at this URL knows them; empty if it does not answer in time. */
  public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
    return ask(peerUrl, Optional.empty(), timeout).map(Answer::members);
  }

  /**
   * The same for a process that may want to be a member again.
   *
   * @param returning empty if it does not
   */
  public Optional<Answer> ask(String peerUrl, Optional<Returning> returning, Duration timeout) {
    var url = PeerUrl.parse(peerUrl);
    if (url.isEmpty() || (url.get().isSecure() && tls.isEmpty())) {
      return Optional.empty();
    }
    try (var socket = PeerSocket.open(url.get(), tls, origin, timeout)) {
      socket.send(FrameKind.MEMBERS_REQUEST, request(returning));
      var frame = socket.receive();
      if (frame.kind() != FrameKind.MEMBERS_ANSWER) {
        return Optional.empty();
      }
      var answer = Frames.parse(frame.body(), MembersAnswer::parseFrom);
      logged.remove(peerUrl);
      return Optional.of(
          new Answer(
              answer.getMember(),
              MemberTableCodec.decode(answer.getTable(), answer.getVersion()),
              Optional.of(answer.getWaitsFor())
                  .filter(text -> !text.isEmpty())
                  .map(text -> NotReadyReason.parse(answer.getWaitsForCode(), text)),
              answer.hasEtcd() ? Optional.of(decode(answer.getEtcd())) : Optional.empty(),
              answer.getTermLeader(),
              answer.getSnapshotIndex()));
    } catch (SSLException e) {
      logOnce(peerUrl, HandshakeFailure.reason(e));
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private void logOnce(String peerUrl, String cause) {
    var causes = logged.computeIfAbsent(peerUrl, unused -> ConcurrentHashMap.newKeySet());
    if (causes.size() < MAX_LOGGED_CAUSES && causes.add(cause)) {
      LOG.warn(
          "failed to establish TLS with peer url={} detail=\"{}\"; check the peer certificates and"
              + " the CA certificates on both sides",
          peerUrl,
          cause);
    }
  }

  /** 0.2.0 reports a missing leader only to a returning process. This one asks for no change. */
  public static Returning leaderProbe(List<String> peerUrls) {
    return new Returning(new Member(1, "probe", peerUrls, List.of(), true, 1), List.of());
  }

  private static EtcdData decode(dev.keelson.api.peer.EtcdData data) {
    return new EtcdData(
        data.getClusterId(),
        MemberTableCodec.decode(data.getSelf()),
        data.getLastTerm(),
        data.getLastIndex());
  }

  private static MembersRequest request(Optional<Returning> returning) {
    var request =
        MembersRequest.newBuilder()
            .setMagic(Handshake.MAGIC)
            .setProtocolVersion(Handshake.PROTOCOL_VERSION);
    returning.ifPresent(
        process ->
            request
                .setReturning(MemberTableCodec.encode(process.self()))
                .addAllLost(process.lost()));
    return request.build();
  }
}
