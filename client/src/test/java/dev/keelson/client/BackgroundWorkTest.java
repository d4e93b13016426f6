package dev.keelson.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BackgroundWorkTest {
  @Test
  void closingEndsAllWaitsBeforeItStartsARelease() {
    var background = new BackgroundWork();
    var woken = new HashSet<Integer>();
    var released = new HashSet<Integer>();
    for (int i = 0; i < 50; i++) {
      int id = i;
      Runnable unused = background.wakeOnClose(() -> woken.add(id));
      Runnable unusedToo =
          background.onClose(
              () -> {
                assertThat(woken).hasSize(50);
                released.add(id);
                return CompletableFuture.completedFuture(null);
              });
    }

    assertThat(background.releaseAll()).isCompleted();
    assertThat(released).hasSize(50);
  }
}
