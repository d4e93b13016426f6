package dev.keelson.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.status.EtcdError;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A member that misbehaves on demand. It writes HTTP/2 frames itself, because a gRPC server cannot
 * be made to refuse streams. Each request message must fit into one frame.
 */
final class FaultyMember implements AutoCloseable {
  static final String CHECK = "Check";
  static final String RANGE = "Range";
  static final String PUT = "Put";
  static final String WATCH = "Watch";
  static final String KEEP_ALIVE = "LeaseKeepAlive";

  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;
  private static final int PRIORITY = 0x20;
  private static final int INTERNAL_ERROR = 2;
  private static final int REFUSED_STREAM = 7;
  private static final int PREFACE_BYTES = 24;

  enum Mode {
    HEALTHY,
    /** As after SIGSTOP: accepts connections, and executes what it has received when it resumes. */
    PAUSED,
    /** Passes the health check, but never responds to reads. */
    HUNG,
    LEADERLESS,
    /** Reports NOT_SERVING, and responds to other calls with a GOAWAY that excludes them. */
    SHEDDING,
    /** Passes the health check, but resets other calls with REFUSED_STREAM. */
    REFUSING,
    /** Serves calls, but a proxy responds to the health check with HTTP 502. */
    PROXIED,
    /** Closes every connection. */
    DOWN,
    /** Executes a write, and closes the connection. */
    CRASHING,
    /** Executes a write, and then excludes it in a GOAWAY with an error. */
    FAILING,
    /** Executes a write, and then responds with the words of a refused stream. */
    FORWARDING
  }

  private final List<String> received = new CopyOnWriteArrayList<>();
  private final List<String> written = new CopyOnWriteArrayList<>();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private Mode mode = Mode.HEALTHY;

  synchronized void become(Mode next) {
    mode = next;
    notifyAll();
    if (next == Mode.DOWN) {
      sockets.forEach(FaultyMember::closeQuietly);
    }
  }

  private synchronized Mode awaitRunning() throws InterruptedException {
    while (mode == Mode.PAUSED) {
      wait();
    }
    return mode;
  }

  /** Counts the calls of a method, including those that were refused. */
  long calls(String method) {
    return received.stream().filter(method::equals).count();
  }

  /** The keys of the writes that were executed. */
  List<String> written() {
    return written;
  }

  int connections() {
    return sockets.size();
  }

  void serve(Socket socket) {
    sockets.add(socket);
    Background.start(
        () -> {
          try (socket) {
            socket.setTcpNoDelay(true);
            new Peer(socket).run();
          } catch (IOException | Http2Exception | InterruptedException e) {
            // The connection has ended.
          } finally {
            sockets.remove(socket);
          }
        });
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // It is closed as far as possible.
    }
  }

  @Override
  public void close() {
    become(Mode.DOWN);
  }

  /** One connection. */
  private final class Peer {
    private final Socket socket;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final Map<Integer, String> methods = new HashMap<>();
    private final Set<Integer> responding = new HashSet<>();
    private int lastAccepted;
    private boolean goingAway;

    Peer(Socket socket) {
      this.socket = socket;
    }

    void run() throws IOException, Http2Exception, InterruptedException {
      var in = new DataInputStream(socket.getInputStream());
      in.readFully(new byte[PREFACE_BYTES]);
      if (awaitRunning() == Mode.DOWN) {
        return;
      }
      send(SETTINGS, 0, 0, new byte[0]);
      send(WINDOW_UPDATE, 0, 0, ints(1 << 30));
      while (!socket.isClosed()) {
        int lengthAndType = in.readInt();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        byte[] payload = new byte[lengthAndType >>> 8];
        in.readFully(payload);
        Mode now = awaitRunning();
        int type = lengthAndType & 0xff;
        if (type == HEADERS) {
          int from = (flags & PRIORITY) == 0 ? 0 : 5;
          ByteBuf block = Unpooled.wrappedBuffer(payload).skipBytes(from);
          begin(stream, decoder.decodeHeaders(stream, block), now);
        } else if (type == DATA && payload.length > 0 && methods.containsKey(stream)) {
          request(stream, Arrays.copyOfRange(payload, 5, payload.length), now);
        } else if ((type == SETTINGS || type == PING) && flags != ACK) {
          send(type, ACK, 0, type == PING ? payload : new byte[0]);
        }
      }
    }

    private void begin(int stream, Http2Headers headers, Mode now)
        throws IOException, Http2Exception {
      String method = headers.path().toString().replaceAll(".*/", "");
      received.add(method);
      if (goingAway) {
        return;
      }
      if (now == Mode.SHEDDING && !method.equals(CHECK)) {
        goAway(lastAccepted, 0);
        return;
      }
      lastAccepted = stream;
      if (now == Mode.REFUSING && !method.equals(CHECK)) {
        send(RST_STREAM, 0, stream, ints(REFUSED_STREAM));
      } else if (now == Mode.PROXIED && method.equals(CHECK)) {
        headers(stream, END_STREAM, new DefaultHttp2Headers().status("502"));
      } else if (now == Mode.LEADERLESS && (headers.contains("hasleader") || method.equals(PUT))) {
        end(stream, Status.Code.UNAVAILABLE, EtcdError.NO_LEADER.message());
      } else if (now != Mode.HUNG || !method.equals(RANGE)) {
        methods.put(stream, method);
      }
    }

    private void request(int stream, byte[] request, Mode now) throws IOException, Http2Exception {
      var header = ResponseHeader.newBuilder().setRevision(1);
      switch (String.valueOf(methods.get(stream))) {
        case CHECK -> {
          message(
              stream, ByteString.copyFrom(new byte[] {8, (byte) (now == Mode.SHEDDING ? 2 : 1)}));
          end(stream, Status.Code.OK, "");
        }
        case RANGE -> respond(stream, RangeResponse.newBuilder().setHeader(header).build());
        case PUT -> put(stream, PutRequest.parseFrom(request), now);
        case WATCH -> {
          var created = WatchResponse.newBuilder().setHeader(header).setCreated(true);
          message(stream, created.build().toByteString());
        }
        case "LeaseGrant" -> {
          var grant = LeaseGrantRequest.parseFrom(request);
          respond(
              stream,
              LeaseGrantResponse.newBuilder().setID(grant.getID()).setTTL(grant.getTTL()).build());
        }
        case KEEP_ALIVE -> {
          long id = LeaseKeepAliveRequest.parseFrom(request).getID();
          message(
              stream,
              LeaseKeepAliveResponse.newBuilder().setID(id).setTTL(3).build().toByteString());
        }
        default -> end(stream, Status.Code.UNIMPLEMENTED, "");
      }
    }

    private void put(int stream, PutRequest request, Mode now) throws IOException, Http2Exception {
      written.add(request.getKey().toStringUtf8());
      switch (now) {
        case CRASHING -> socket.close();
        case FAILING -> goAway(0, INTERNAL_ERROR);
        case FORWARDING ->
            end(
                stream,
                Status.Code.UNAVAILABLE,
                "RST_STREAM closed stream. HTTP/2 error code: REFUSED_STREAM");
        default -> respond(stream, PutResponse.getDefaultInstance());
      }
    }

    private void goAway(int last, int error) throws IOException {
      goingAway = true;
      send(GOAWAY, 0, 0, ints(last, error));
    }

    private void respond(int stream, MessageLite response) throws IOException, Http2Exception {
      message(stream, response.toByteString());
      end(stream, Status.Code.OK, "");
    }

    private void message(int stream, ByteString bytes) throws IOException, Http2Exception {
      if (responding.add(stream)) {
        headers(stream, 0, firstHeaders());
      }
      var framed = ByteBuffer.allocate(5 + bytes.size()).put((byte) 0).putInt(bytes.size());
      send(DATA, 0, stream, framed.put(bytes.toByteArray()).array());
    }

    private void end(int stream, Status.Code code, String text) throws IOException, Http2Exception {
      Http2Headers trailers =
          responding.remove(stream) ? new DefaultHttp2Headers() : firstHeaders();
      methods.remove(stream);
      headers(
          stream,
          END_STREAM,
          trailers.addInt("grpc-status", code.value()).add("grpc-message", text));
    }

    private Http2Headers firstHeaders() {
      return new DefaultHttp2Headers().status("200").add("content-type", "application/grpc");
    }

    private void headers(int stream, int flags, Http2Headers headers)
        throws IOException, Http2Exception {
      ByteBuf block = Unpooled.buffer();
      encoder.maxHeaderTableSize(0);
      encoder.encodeHeaders(stream, headers, block);
      send(HEADERS, flags | END_HEADERS, stream, ByteBufUtil.getBytes(block));
    }

    private void send(int type, int flags, int stream, byte[] payload) throws IOException {
      var frame = ByteBuffer.allocate(9 + payload.length).putInt(payload.length << 8 | type);
      socket.getOutputStream().write(frame.put((byte) flags).putInt(stream).put(payload).array());
    }

    private byte[] ints(int... values) {
      var bytes = ByteBuffer.allocate(values.length * Integer.BYTES);
      Arrays.stream(values).forEach(bytes::putInt);
      return bytes.array();
    }
  }
}
