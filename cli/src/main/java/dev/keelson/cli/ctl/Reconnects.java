package dev.keelson.cli.ctl;

import dev.keelson.api.status.EtcdError;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;

/** Decides whether a broken stream is opened again, and waits a little longer each time. */
public final class Reconnects {
  private static final long FIRST_PAUSE_MILLIS = 20;
  private static final int MOST_DOUBLINGS = 5;
  private static final int JWT_PARTS = 3;

  private final Session session;
  private final long start = System.nanoTime();
  private int failures;
  private long failingSince;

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
          default -> isAuthChange(String.valueOf(end.getDescription()));
        };
    if (!mayPass) {
      throw CtlException.failed(Failures.line(session.call().program(), end));
    }
    if (System.nanoTime() - start >= session.settings().dialTimeout().toNanos()) {
      session.requireReachable();
    }
    pause();
  }

  /**
   * Whether a change of users or roles has failed the stream, and a retry may succeed (LR16). A
   * given JWT stays outdated. The retries last for the command timeout.
   */
  boolean isAuthChange(String reason) {
    var settings = session.settings();
    return reason.endsWith(EtcdError.AUTH_OLD_REVISION.message())
        && settings.login().filter(it -> it.token().split("\\.", -1).length == JWT_PARTS).isEmpty()
        && (failures == 0
            || System.nanoTime() - failingSince < settings.commandTimeout().toNanos());
  }

  void pause() throws InterruptedException {
    if (failures == 0) {
      failingSince = System.nanoTime();
    }
    TimeUnit.MILLISECONDS.sleep(FIRST_PAUSE_MILLIS << Math.min(failures++, MOST_DOUBLINGS));
  }
}
