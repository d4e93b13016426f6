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
import dev.keelson.tls.UnixSocket;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks a peer for the members, before this process is one. Blocks; for the start only. */
public final class MemberQuery {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPeerTransport.class);
  private static final int MAX_ANSWER_BYTES = 16 << 20;
  private static final int MAX_LOGGED_CAUSES = 8;

  private final Optional<TlsContexts> tls;

  /** The logged causes of failed handshakes, by peer URL, until that peer responds. */
  private final Map<String, Set<String>> logged = new ConcurrentHashMap<>();

  /**
   * Creates a thread-safe query. Reuse it for retries, so that it logs each TLS failure only once.
   *
   * @param tls for URLs with https
   */
  public MemberQuery(Optional<TlsContexts> tls) {
    this.tls = tls;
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
   */
  public record Answer(
      long by,
      MemberTable members,
      Optional<NotReadyReason> waitsFor,
      Optional<EtcdData> etcd,
      long termLeader) {
    /** Of a member. */
    public Answer(long by, MemberTable members, Optional<NotReadyReason> waitsFor) {
      this(by, members, waitsFor, Optional.empty(), 0);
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
    try {
      var answer =
          url.get().isSocketFile()
              ? overSocketFile(url.get(), request(returning), timeout, tls)
              : overTcp(url.get(), request(returning), timeout, tls);
      logged.remove(peerUrl);
      return Optional.of(
          new Answer(
              answer.getMember(),
              MemberTableCodec.decode(answer.getTable(), answer.getVersion()),
              Optional.of(answer.getWaitsFor())
                  .filter(text -> !text.isEmpty())
                  .map(text -> NotReadyReason.parse(answer.getWaitsForCode(), text)),
              answer.hasEtcd() ? Optional.of(decode(answer.getEtcd())) : Optional.empty(),
              answer.getTermLeader()));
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

  private static MembersAnswer overTcp(
      PeerUrl url, byte[] request, Duration timeout, Optional<TlsContexts> tls) throws IOException {
    // The search for a SOCKS proxy fails for a zone with a hyphen.
    try (var plain = new Socket(Proxy.NO_PROXY)) {
      int millis = Math.toIntExact(timeout.toMillis());
      plain.connect(new InetSocketAddress(url.host(), url.port()), millis);
      plain.setSoTimeout(millis);
      return exchange(plain, url, request, tls);
    }
  }

  private static MembersAnswer exchange(
      Socket plain, PeerUrl url, byte[] request, Optional<TlsContexts> tls) throws IOException {
    var socket =
        url.isSecure() ? tls.orElseThrow().secure(plain, url.serverName(), url.port()) : plain;
    socket.getOutputStream().write(request);
    return read(new DataInputStream(socket.getInputStream()));
  }

  private static MembersAnswer overSocketFile(
      PeerUrl url, byte[] request, Duration timeout, Optional<TlsContexts> tls) throws IOException {
    try (var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      // A Unix socket has no read timeout, but closing it ends a blocked call.
      CompletableFuture.delayedExecutor(timeout.toNanos(), TimeUnit.NANOSECONDS)
          .execute(() -> abort(channel));
      channel.connect(UnixDomainSocketAddress.of(url.host()));
      return exchange(new UnixSocket(channel), url, request, tls);
    }
  }

  private static void abort(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // The query has failed in any case.
    }
  }

  private static EtcdData decode(dev.keelson.api.peer.EtcdData data) {
    return new EtcdData(
        data.getClusterId(),
        MemberTableCodec.decode(data.getSelf()),
        data.getLastTerm(),
        data.getLastIndex());
  }

  private static byte[] request(Optional<Returning> returning) {
    var request =
        MembersRequest.newBuilder()
            .setMagic(Handshake.MAGIC)
            .setProtocolVersion(Handshake.PROTOCOL_VERSION);
    returning.ifPresent(
        process ->
            request
                .setReturning(MemberTableCodec.encode(process.self()))
                .addAllLost(process.lost()));
    var frame = Unpooled.buffer();
    Frames.write(frame, FrameKind.MEMBERS_REQUEST, request.build());
    var bytes = new byte[frame.readableBytes()];
    frame.readBytes(bytes);
    return bytes;
  }

  private static MembersAnswer read(DataInputStream in) throws IOException {
    int length = in.readInt();
    int checksum = in.readInt();
    if (length < Frames.KIND_BYTES || length > MAX_ANSWER_BYTES) {
      throw new FrameException("invalid response size of " + length + " bytes");
    }
    var content = Unpooled.wrappedBuffer(in.readNBytes(length));
    boolean whole =
        content.readableBytes() == length && Frames.checksum(content, 0, length) == checksum;
    if (!whole || content.readByte() != FrameKind.MEMBERS_ANSWER.getNumber()) {
      throw new FrameException("the response is not a member list");
    }
    return Frames.parse(content, MembersAnswer::parseFrom);
  }
}
