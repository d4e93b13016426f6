package dev.keelson.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.testng.SkipException;

/**
 * The Reactive Streams TCK on {@link Watches#publisher}. Its TestNG methods run as JUnit tests, so
 * that tags select them. A rule that the TCK skips fails, because optional rules skip on failure.
 */
@Tag("full")
class WatchPublisherTckTest extends Contract {
  /** More than any rule consumes. */
  private static final int REVISIONS = 40;

  private final Queue<KeelsonClient> opened = new ConcurrentLinkedQueue<>();
  private long start;

  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }

  /** The TCK's methods named {@code untested_} are empty placeholders. */
  @TestFactory
  Stream<DynamicTest> rules() {
    return tests(25, "required_", "optional_");
  }

  @TestFactory
  @Tag("extended")
  Stream<DynamicTest> repeatedRules() {
    return tests(1, "stochastic_");
  }

  @Test
  void noSignalIsSentBeforeOnSubscribeReturns() {
    var signals = new ArrayList<String>();
    try (var direct = builder().endpoints(store().endpoints()).executor(Runnable::run).build()) {
      var publisher = direct.watches().publisher(WatchSpec.key("k").fromRevision(1_000));
      assertThatThrownBy(() -> publisher.subscribe(null)).isInstanceOf(NullPointerException.class);
      publisher.subscribe(
          new Flow.Subscriber<Changes>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
              subscription.request(0);
              signals.add("subscribed");
            }

            @Override
            public void onNext(Changes item) {}

            @Override
            public void onError(Throwable failure) {
              signals.add("error");
            }

            @Override
            public void onComplete() {}
          });
    }

    assertThat(signals).containsExactly("subscribed", "error");
  }

  private Stream<DynamicTest> tests(int atLeast, String... kinds) {
    if (start == 0) {
      root().kv().put("history", "");
      start = root().kv().put("history", "");
      root().kv().compact(start);
      for (int i = 0; i < REVISIONS; i++) {
        root().kv().put(key(i), Bytes.EMPTY);
      }
    }
    List<Method> rules =
        Stream.of(Verification.class.getMethods())
            .filter(method -> Stream.of(kinds).anyMatch(method.getName()::startsWith))
            .sorted(Comparator.comparing(Method::getName))
            .toList();
    assertThat(rules).hasSizeGreaterThanOrEqualTo(atLeast);
    return rules.stream().map(rule -> DynamicTest.dynamicTest(rule.getName(), () -> check(rule)));
  }

  /** Rules 3.9 and 3.13 wait for a fixed time, so they are repeated with longer waits. */
  private void check(Method rule) throws Throwable {
    boolean waits = rule.getName().matches(".*spec(309|313).*");
    for (long millis = 10; ; millis *= 4) {
      try {
        new Verification(millis).invoke(rule);
        return;
      } catch (AssertionError | SkipException e) {
        if (!waits || millis > 10_000) {
          throw e;
        }
      }
    }
  }

  private static Bytes key(long index) {
    return Bytes.of("elements/" + (2_000 + index));
  }

  private final class Verification extends FlowPublisherVerification<Changes> {
    Verification(long waitMillis) {
      // The waits for a signal, for the absence of signals, for an error, and before a GC.
      super(new TestEnvironment(60_000, 10, waitMillis), waitMillis);
    }

    private void invoke(Method rule) throws Throwable {
      setUp();
      try {
        rule.invoke(this);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      } finally {
        opened.forEach(KeelsonClient::close);
        opened.clear();
      }
    }

    /** A watch completes only when its client is closed, so each subscriber has its own client. */
    @Override
    public Flow.Publisher<Changes> createFlowPublisher(long elements) {
      var range = KeyRange.between(key(-1), key(Math.min(elements, REVISIONS)));
      return subscriber -> {
        var own = builder().endpoints(store().endpoints()).build();
        opened.add(own);
        own.watches()
            .publisher(WatchSpec.of(range).fromRevision(start))
            .subscribe(subscriber == null ? null : new Closing(subscriber, own, elements));
        if (elements == 0) {
          own.close();
        }
      };
    }

    @Override
    public Flow.Publisher<Changes> createFailedFlowPublisher() {
      return root().watches().publisher(WatchSpec.key("compacted").fromRevision(1));
    }
  }

  /** Passes every signal on unchanged, and closes the client after the last element. */
  private static final class Closing implements Flow.Subscriber<Changes> {
    private final Flow.Subscriber<? super Changes> subscriber;
    private final KeelsonClient client;
    private long left;

    Closing(Flow.Subscriber<? super Changes> subscriber, KeelsonClient client, long elements) {
      this.subscriber = subscriber;
      this.client = client;
      this.left = elements;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscriber.onSubscribe(subscription);
    }

    @Override
    public void onNext(Changes item) {
      subscriber.onNext(item);
      if (--left == 0) {
        client.close();
      }
    }

    @Override
    public void onError(Throwable failure) {
      subscriber.onError(failure);
    }

    @Override
    public void onComplete() {
      subscriber.onComplete();
    }
  }
}
