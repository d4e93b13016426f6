package dev.keelson.server.replication.transport;

import dev.keelson.api.peer.FrameKind;
import dev.keelson.api.peer.MembersAnswer;
import dev.keelson.api.peer.MembersRequest;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTableCodec;
import dev.keelson.server.replication.transport.DisconnectReason.Cause;
import dev.keelson.server.support.log.LogLimiter;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Answers on the peer URLs of a process that is no member yet: what it has of etcd. All other
 * callers are turned away, and come again.
 */
public final class QueryPort implements AutoCloseable {
  private static final long PATIENCE_MILLIS = 3_000;

  private final Sockets sockets;
  private final MembersAnswer answer;

  private QueryPort(Sockets sockets, MembersAnswer answer) {
    this.sockets = sockets;
    this.answer = answer;
  }

  /**
   * Answers from now on.
   *
   * @param members of etcd's cluster
   * @param bugs is given what its thread should never throw
   * @throws IOException if a listen URL cannot be bound
   */
  public static QueryPort start(
      TransportConfig config,
      EtcdData data,
      List<Member> members,
      Clock clock,
      UncaughtExceptionHandler bugs)
      throws IOException {
    var security = new LinkSecurity(data.self().id(), config.tls(), new LogLimiter(clock));
    var port = new QueryPort(new Sockets(security, bugs), answer(data, members));
    try {
      for (String url : config.listenUrls()) {
        port.sockets.listen(url, config, unused -> port.new Caller());
      }
      return port;
    } catch (IOException e) {
      port.close();
      throw e;
    }
  }

  private static MembersAnswer answer(EtcdData data, List<Member> members) {
    return MembersAnswer.newBuilder()
        .setMember(data.self().id())
        .setTable(MemberTableCodec.encode(data.tableWith(members)))
        .setEtcd(
            dev.keelson.api.peer.EtcdData.newBuilder()
                .setClusterId(data.clusterId())
                .setSelf(MemberTableCodec.encode(data.self()))
                .setLastTerm(data.term())
                .setLastIndex(data.index()))
        .build();
  }

  @Override
  public void close() {
    sockets.close();
  }

  private final class Caller implements FrameHandler {
    @Override
    public void onOpen(FrameConnection connection) {
      Runnable giveUp = () -> connection.close(Cause.SILENT, "timed out waiting for a request");
      var unused = sockets.loop().schedule(giveUp, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void onFrame(FrameConnection connection, FrameKind kind, ByteBuf body)
        throws IOException {
      if (kind == FrameKind.MEMBERS_REQUEST
          && Frames.parse(body, MembersRequest::parseFrom).getMagic() == Handshake.MAGIC) {
        connection.send(FrameKind.MEMBERS_ANSWER, answer);
      }
      connection.close(Cause.STRANGER, "this member has not started yet");
    }

    @Override
    public void onWritable(FrameConnection connection) {}

    @Override
    public void onClosed(FrameConnection connection, DisconnectReason reason) {}
  }
}
