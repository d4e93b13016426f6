package dev.keelson.chaos.simulated;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.keelson.api.status.StatusCode;
import dev.keelson.chaos.workload.DirectMember;
import dev.keelson.chaos.workload.DirectMember.Reply;
import dev.keelson.simulation.MemberLife;
import dev.keelson.simulation.SimulatedStream;
import dev.keelson.simulation.World;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A stream of a client that runs on its own thread, over a simulated connection. */
final class PortStream<Q, R> implements DirectMember.Stream {
  private static final int WINDOW = 16;
  private static final Duration SOON = Duration.ofNanos(1_000);

  private final SimulatedTime time;

  private final MethodDescriptor<Q, R> method;
  private final DirectMember.Listener listener;
  private final SimulatedStream<Q, R> stream;
  private SimulatedTime.@Nullable Turn finishing;
  private boolean over;

  PortStream(
      World world,
      SimulatedTime time,
      MemberLife life,
      MethodDescriptor<Q, R> method,
      DirectMember.Listener listener) {
    this.time = time;

    this.method = method;
    this.listener = listener;
    stream =
        new SimulatedStream<>(
            world, life, WINDOW, this::hear, () -> end(StatusCode.UNAVAILABLE, "the stream ended"));
  }

  void open() {
    stream.open(method);
  }

  private void hear(R message) {
    if (!over) {
      listener.message(((MessageLite) message).toByteString());
    }
  }

  private void end(StatusCode code, String words) {
    if (!over) {
      over = true;
      listener.ended(new Reply.Failure(code.number(), words));
      if (finishing != null) {
        finishing.come();
      }
    }
  }

  @Override
  public void send(ByteString message) {
    stream.request(method.parseRequest(message.newInput()));
  }

  @Override
  public void finish(Duration patience) {
    stream.halfClose();
    if (!over) {
      var turn = time.turn();
      finishing = turn;
      time.later(patience, turn::come);
      turn.await();
      stream.cancel();
      end(StatusCode.DEADLINE_EXCEEDED, "timed out waiting for the stream to close");
    }
  }

  @Override
  public void cancel() {
    stream.cancel();
    time.later(SOON, () -> end(StatusCode.CANCELLED, "canceled"));
  }
}
