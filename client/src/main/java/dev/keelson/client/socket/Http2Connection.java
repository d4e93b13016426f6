package dev.keelson.client.socket;

import dev.keelson.client.socket.SocketTransport.Target;
import io.grpc.Status;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An HTTP/2 connection with its calls. Confined to the loop. */
final class Http2Connection {
  /** The initial flow control window of one call, and the window of all together. */
  private static final int CALL_WINDOW_BYTES = 1 << 20;

  private static final int WINDOW_BYTES = 16 << 20;
  private static final int DEFAULT_WINDOW_BYTES = 65_535;

  // Identifiers of settings (RFC 9113, 6.5.2).
  private static final int HEADER_TABLE_SIZE = 1;
  private static final int ENABLE_PUSH = 2;
  private static final int INITIAL_WINDOW_SIZE = 4;
  private static final int MAX_FRAME_SIZE = 5;
  private static final int SETTING_BYTES = 6;

  private enum State {
    CONNECTING,
    OPEN,
    /** Takes no further calls, and ends with the last present one. */
    DRAINING,
    CLOSED
  }

  private final Loop loop;
  private final Target target;
  private final Consumer<Http2Connection> whenClosed;
  private final ConnectionSocket socket;
  private final Queue<Http2Call<?, ?>> waiting = new ArrayDeque<>();
  private final Map<Integer, Http2Call<?, ?>> calls = new TreeMap<>();
  private State state = State.CONNECTING;
  private boolean shutdown;
  private int nextStream = 1;
  private long sendWindow = DEFAULT_WINDOW_BYTES;
  private int callSendWindow = DEFAULT_WINDOW_BYTES;
  private int taken;
  private long lastFrameNanos;
  private @Nullable ScheduledFuture<?> probe;

  /** Headers that continue in the next frame. */
  private @Nullable HeaderBlock unfinished;

  private record HeaderBlock(Frame first, List<ByteBuffer> parts) {}

  Http2Connection(Loop loop, Target target, Consumer<Http2Connection> whenClosed) {
    this.loop = loop;
    this.target = target;
    this.whenClosed = whenClosed;
    this.socket = new ConnectionSocket(loop, target, this);
  }

  void start() {
    socket.start();
  }

  boolean takesCalls() {
    return state == State.CONNECTING || state == State.OPEN;
  }

  String authority() {
    return target.authority();
  }

  void add(Http2Call<?, ?> call) {
    if (state == State.OPEN) {
      open(call);
    } else {
      waiting.add(call);
    }
  }

  private void open(Http2Call<?, ?> call) {
    int stream = nextStream;
    nextStream += 2;
    calls.put(stream, call);
    if (calls.size() == 1) {
      lastFrameNanos = System.nanoTime();
      probeAfter(target.keepAlive().silence());
    }
    call.opened(this, stream, callSendWindow);
  }

  /**
   * Sends the preface. Calls wait for the server's settings: if the connection breaks before these,
   * the server has seen no call, and a change may be sent again.
   */
  void connected() {
    if (state != State.CONNECTING) {
      return; // drained or closed meanwhile
    }
    socket.preface();
    var settings = ByteBuffer.allocate(4 * SETTING_BYTES);
    setting(settings, HEADER_TABLE_SIZE, 0);
    setting(settings, ENABLE_PUSH, 0);
    setting(settings, INITIAL_WINDOW_SIZE, CALL_WINDOW_BYTES);
    setting(settings, MAX_FRAME_SIZE, Frame.MAX_READ_BYTES);
    send(Frame.SETTINGS, 0, 0, settings.flip());
    grant(0, WINDOW_BYTES - DEFAULT_WINDOW_BYTES);
    lastFrameNanos = System.nanoTime();
    probeAfter(target.keepAlive().silence());
  }

  private void accepted() {
    state = State.OPEN;
    while (!waiting.isEmpty()) {
      open(waiting.remove());
    }
    if (shutdown) {
      drain();
    }
  }

  private static void setting(ByteBuffer settings, int name, int value) {
    settings.putShort((short) name).putInt(value);
  }

  void send(int type, int flags, int stream, ByteBuffer payload) {
    socket.send(new Frame(type, flags, stream, payload));
  }

  /** Enlarges the server's window. */
  void grant(int stream, int bytes) {
    send(Frame.WINDOW_UPDATE, 0, stream, ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes));
  }

  /** Reserves bytes of the send windows; returns how many may be sent now. */
  int reserve(int bytes) {
    int granted = (int) Math.max(0, Math.min(bytes, sendWindow));
    sendWindow -= granted;
    return granted;
  }

  /** Removes a call that has ended. */
  void remove(Http2Call<?, ?> call, int stream) {
    waiting.remove(call);
    calls.remove(stream);
    if ((state == State.DRAINING || shutdown) && calls.isEmpty() && waiting.isEmpty()) {
      close(Status.UNAVAILABLE);
    }
  }

  /** Closes the connection once its calls have ended, including those that wait for it. */
  void shutdown() {
    shutdown = true;
    if (waiting.isEmpty()) {
      drain();
    }
  }

  private void drain() {
    if (state == State.CLOSED) {
      return;
    }
    state = State.DRAINING;
    if (calls.isEmpty()) {
      close(Status.UNAVAILABLE.withDescription("the connection was shut down"));
    }
  }

  void close(Status why) {
    if (state == State.CLOSED) {
      return;
    }
    state = State.CLOSED;
    socket.close();
    if (probe != null) {
      probe.cancel(false);
    }
    var all = new ArrayList<>(waiting);
    all.addAll(calls.values());
    waiting.clear();
    calls.clear();
    whenClosed.accept(this);
    all.forEach(call -> call.end(why));
  }

  private void probeAfter(Duration pause) {
    if (probe != null) {
      probe.cancel(false);
    }
    probe = loop.schedule(this::probeIfSilent, pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Sends a ping after a silence. The connection is closed if nothing arrives in time. */
  private void probeIfSilent() {
    long silent = System.nanoTime() - lastFrameNanos;
    Duration allowed = target.keepAlive().silence();
    if (calls.isEmpty() && waiting.isEmpty()) {
      return; // the next call starts a new connection
    }
    if (silent < allowed.toNanos()) {
      probeAfter(allowed.minusNanos(silent));
      return;
    }
    long asked = lastFrameNanos;
    send(Frame.PING, 0, 0, ByteBuffer.allocate(Long.BYTES));
    Runnable giveUp =
        () -> {
          if (lastFrameNanos == asked) {
            close(
                Status.UNAVAILABLE.withDescription(
                    authority() + " did not respond to a keepalive ping"));
          } else {
            probeAfter(allowed);
          }
        };
    long timeoutNanos = target.keepAlive().timeout().toNanos();
    probe = loop.schedule(giveUp, timeoutNanos, TimeUnit.NANOSECONDS);
  }

  void received(Frame frame) {
    if (state == State.CLOSED) {
      return;
    }
    lastFrameNanos = System.nanoTime();
    try {
      handle(frame);
    } catch (IOException | BufferUnderflowException e) {
      close(Status.INTERNAL.withDescription(authority() + ": " + e.getMessage()));
    }
  }

  private void handle(Frame frame) throws IOException {
    switch (frame.type()) {
      case Frame.DATA -> data(frame);
      case Frame.HEADERS -> headers(new HeaderBlock(frame, List.of(frame.content())), frame);
      case Frame.CONTINUATION -> {
        if (unfinished == null) {
          throw new IOException("unexpected HTTP/2 CONTINUATION frame");
        }
        var parts = new ArrayList<>(unfinished.parts());
        parts.add(frame.payload());
        headers(new HeaderBlock(unfinished.first(), parts), frame);
      }
      case Frame.RST_STREAM -> {
        Http2Call<?, ?> call = calls.get(frame.stream());
        if (call != null) {
          call.reset(frame.payload().getInt());
        }
      }
      case Frame.SETTINGS -> settings(frame);
      case Frame.PING -> {
        if (!frame.has(Frame.ACK)) {
          send(Frame.PING, Frame.ACK, 0, frame.payload());
        }
      }
      case Frame.GOAWAY -> goAway(frame.payload());
      case Frame.WINDOW_UPDATE -> {
        int more = frame.payload().getInt() & Integer.MAX_VALUE;
        if (frame.stream() == 0) {
          sendWindow += more;
          List.copyOf(calls.values()).forEach(Http2Call::flush);
        } else {
          Http2Call<?, ?> call = calls.get(frame.stream());
          if (call != null) {
            call.mayAlsoSend(more);
          }
        }
      }
      default -> {
        // RFC 9113, 4.1: unknown frames are ignored.
      }
    }
  }

  /** Passes data to its call. Enlarges the connection's window again once half of it was used. */
  private void data(Frame frame) throws IOException {
    taken += frame.payload().remaining();
    if (taken >= WINDOW_BYTES / 2) {
      grant(0, taken);
      taken = 0;
    }
    Http2Call<?, ?> call = calls.get(frame.stream());
    if (call != null) {
      call.data(frame.content(), frame.payload().remaining());
      if (frame.has(Frame.END_STREAM)) {
        call.trailers(Map.of());
      }
    }
  }

  private void headers(HeaderBlock block, Frame last) throws IOException {
    if (!last.has(Frame.END_HEADERS)) {
      unfinished = block;
      return;
    }
    unfinished = null;
    var all = ByteBuffer.allocate(block.parts().stream().mapToInt(ByteBuffer::remaining).sum());
    block.parts().forEach(part -> all.put(part.duplicate()));
    Map<String, String> headers = HeaderReader.read(all.flip());
    Http2Call<?, ?> call = calls.get(block.first().stream());
    if (call != null) {
      if (block.first().has(Frame.END_STREAM)) {
        call.trailers(headers);
      } else {
        call.headers(headers);
      }
    }
  }

  private void settings(Frame frame) {
    if (frame.has(Frame.ACK)) {
      return;
    }
    ByteBuffer settings = frame.payload();
    while (settings.hasRemaining()) {
      int name = settings.getShort();
      int value = settings.getInt();
      if (name == INITIAL_WINDOW_SIZE) {
        int change = value - callSendWindow;
        callSendWindow = value;
        List.copyOf(calls.values()).forEach(call -> call.mayAlsoSend(change));
      }
    }
    send(Frame.SETTINGS, Frame.ACK, 0, ByteBuffer.allocate(0));
    if (state == State.CONNECTING) {
      accepted();
    }
  }

  /**
   * Handles GOAWAY: the server has not processed calls after the last one it names. Netty servers
   * may name too low a stream after an error, so only a graceful GOAWAY is proof of that.
   */
  private void goAway(ByteBuffer payload) {
    int last = payload.getInt() & Integer.MAX_VALUE;
    boolean graceful = payload.getInt() == 0;
    String text = authority() + " is closing the connection (HTTP/2 GOAWAY)";
    var why = graceful ? GrpcStatus.unprocessed(text) : Status.UNAVAILABLE.withDescription(text);
    Map.copyOf(calls)
        .forEach(
            (stream, call) -> {
              if (stream > last) {
                call.end(why);
              }
            });
    drain();
  }
}
