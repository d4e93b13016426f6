package dev.keelson.cli.ctl;

import io.grpc.Status;
import java.util.concurrent.TimeUnit;

/** Decides whether a broken stream is opened again, and waits a little longer each time. */
public final class Reconnects {
  private static final long FIRST_PAUSE_MILLIS = 20;
  private static final int MOST_DOUBLINGS = 5;

  private final Session session;
  private final long start = System.nanoTime();
  private int failures;

  public Reconnects(Session session) {
    this.session = session;
  }

  /** Resets the wait after an answer has arrived. */
  public void succeeded() {
    failures = 0;
  }

  /** Returns when the stream may be opened again. */
  public void after(Status end) throws CtlException, InterruptedException {
    boolean mayPass =
        switch (end.getCode()) {
          case UNAVAILABLE, CANCELLED, UNKNOWN, INTERNAL, DEADLINE_EXCEEDED, OK -> true;
          default -> false;
        };
    if (!mayPass) {
      throw CtlException.failed(Failures.line(session.call().program(), end));
    }
    if (System.nanoTime() - start >= session.settings().dialTimeout().toNanos()) {
      session.requireReachable();
    }
    TimeUnit.MILLISECONDS.sleep(FIRST_PAUSE_MILLIS << Math.min(failures++, MOST_DOUBLINGS));
  }
}
