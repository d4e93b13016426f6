package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapTrimTest {
  private final List<Long> collectedAt = new ArrayList<>();
  private long heapMib = 64;

  @Test
  void garbageIsCollectedLongBeforeTheHeapIsFull() {
    growBy(200, new HeapTrim(() -> heapMib << 20, () -> collectTo(64)));

    assertThat(collectedAt).containsExactly(128L, 128L, 128L);
  }

  @Test
  void aHeapThatIsInUseIsCollectedEverMoreSeldom() {
    growBy(448, new HeapTrim(() -> heapMib << 20, () -> collectTo(heapMib)));

    assertThat(collectedAt).containsExactly(128L, 192L, 288L, 432L);
  }

  private void growBy(int mib, HeapTrim trim) {
    for (int i = 0; i < mib; i++) {
      heapMib++;
      trim.look();
    }
  }

  private void collectTo(long mib) {
    collectedAt.add(heapMib);
    heapMib = mib;
  }
}
