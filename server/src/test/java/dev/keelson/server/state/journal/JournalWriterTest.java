package dev.keelson.server.state.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Command;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JournalWriterTest {
  private int failedReads;

  @Test
  @Tag("DK-repair")
  void unreadableOldPageStopsNoWrite() {
    assertThat(oldestNoteAfter(3, Integer.MAX_VALUE)).isEqualTo(2);
    assertThat(failedReads).isOne();
  }

  @Test
  @Tag("DK-repair")
  void trimmingResumesAfterAFailedRead() {
    assertThat(oldestNoteAfter(200, 1)).isGreaterThan(190L * JournalPage.REVISIONS);
    assertThat(failedReads).isOne();
  }

  /** Writes these pages while the first reads of the trimming fail, and returns a revision. */
  private long oldestNoteAfter(int pages, int failures) {
    var sound = MemoryEngine.open(new SimulatedDisk(1), Path.of("/store"));
    var isCorrupt = new AtomicBoolean();
    var engine =
        (KvEngine)
            Proxy.newProxyInstance(
                KvEngine.class.getClassLoader(),
                new Class<?>[] {KvEngine.class},
                (_, method, arguments) -> {
                  if (isCorrupt.get()
                      && failedReads < failures
                      && method.getName().equals("iterate")) {
                    failedReads++;
                    throw EngineException.damaged("block checksum mismatch");
                  }
                  return method.invoke(sound, arguments);
                });
    try (var store = MvccStore.open(engine, MvccConfig.defaults())) {
      var writer = new JournalWriter(store, 100);
      for (int index = 1; index <= pages * JournalPage.REVISIONS; index++) {
        long before = store.pendingRevision();
        var txn = store.begin();
        txn.put(Bytes.wrap(new byte[] {1}), Bytes.EMPTY, 0);
        txn.commit();
        writer.applied(Command.newBuilder().setTimeMillis(index).build(), before);
        isCorrupt.set(true);
        writer.seal();
        isCorrupt.set(false);
        store.commitBatch(new LogPosition(1, index));
      }
      try (var view = store.openView()) {
        return Journal.of(view).oldest().orElseThrow().revision();
      }
    }
  }
}
