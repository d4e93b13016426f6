package dev.keelson.server.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class CloseStackTest {
  private final CloseStack closeStack = new CloseStack();
  private final List<String> closed = new CopyOnWriteArrayList<>();

  @Test
  void whatWasOpenedLastIsClosedFirstEvenIfAPartFails() {
    closeStack.add(() -> closed.add("first"));
    closeStack.add(
        () -> {
          throw new IOException("on purpose");
        });
    closeStack.add(() -> closed.add("last"));

    closeStack.close();
    closeStack.close();

    assertThat(closed).containsExactly("last", "first");
  }

  /** A member may fail, or be expelled, while it still opens its client port. */
  @Test
  void whoClosesFromAnotherThreadWaitsUntilAllIsOpen() throws InterruptedException {
    closeStack.add(() -> closed.add("first"));
    var other =
        Thread.ofPlatform()
            .start(
                () -> {
                  closeStack.awaitComplete();
                  closeStack.close();
                });
    await().until(() -> other.getState() == Thread.State.WAITING);
    closeStack.add(() -> closed.add("last"));
    assertThat(closed).isEmpty();

    closeStack.complete();
    other.join();

    assertThat(closed).containsExactly("last", "first");
  }
}
