package dev.keelson.server.api.call;

import com.google.protobuf.MessageLite;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.support.measure.Distribution;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** What is counted of one method's calls. Thread-safe. */
public final class MethodMeasures {
  private static final int CODES = Status.Code.values().length;

  private final String service;
  private final String name;
  private final String type;
  private final CallMeasures all;
  private final Optional<Durations> durations;
  private final LongAdder started = new LongAdder();
  private final LongAdder received = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final LongAdder[] handled =
      Stream.generate(LongAdder::new).limit(CODES).toArray(LongAdder[]::new);

  /** How long the calls took. */
  private record Durations(Clock clock, Distribution distribution) {
    /** Prometheus' own, which etcd keeps to. */
    private static final List<Double> BOUNDS =
        List.of(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0);

    Durations(Clock clock) {
      this(clock, Distribution.ofSeconds(BOUNDS));
    }
  }

  private MethodMeasures(String service, String name, String type, CallMeasures all) {
    this.service = service;
    this.name = name;
    this.type = type;
    this.all = all;
    this.durations = all.clock().map(Durations::new);
  }

  static MethodMeasures of(String fullName, String type, CallMeasures all) {
    int slash = fullName.lastIndexOf('/');
    return new MethodMeasures(
        fullName.substring(0, slash), fullName.substring(slash + 1), type, all);
  }

  /** When the call began, to be told at its end; 0 where no durations are measured. */
  long callStarted() {
    started.increment();
    return durations.isPresent() ? durations.get().clock().nanoTime() : 0;
  }

  void messageReceived(int bytes) {
    received.increment();
    all.received(bytes);
  }

  void messageSent(Object message) {
    if (!(message instanceof AnswerPart part) || part.isLast()) {
      sent.increment();
    }
    switch (message) {
      case MessageLite protobuf -> all.sent(protobuf.getSerializedSize()); // kept in the message
      case EncodedAnswer answer -> all.sent(answer.size());
      default -> {} // no other kind of answer exists, but for tests
    }
  }

  void callEnded(Status.Code code, long startedNanos) {
    handled[code.value()].increment();
    if (durations.isPresent()) {
      var times = durations.get();
      times.distribution().record(times.clock().nanoTime() - startedNanos);
    }
  }

  public String service() {
    return service;
  }

  public String name() {
    return name;
  }

  /** As etcd's gRPC library calls it: {@code unary}, {@code bidi_stream}, ... */
  public String type() {
    return type;
  }

  public long started() {
    return started.sum();
  }

  /** Messages of clients. */
  public long received() {
    return received.sum();
  }

  /** Messages to clients. */
  public long sent() {
    return sent.sum();
  }

  /** Calls that ended with the status of this number. */
  public long handled(int code) {
    return handled[code].sum();
  }

  /** From the first byte of a call to its end; empty where that is not measured. */
  public Optional<Distribution> durations() {
    return durations.map(Durations::distribution);
  }
}
