package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.mvcc.engine.RocksEngines;
import dev.keelson.storage.mvcc.engine.ValueRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/** The process of {@link ReadErrorTest}. Prints the classes of the failures of each scenario. */
final class FailingReads {
  private static final int EIO = 5;
  private static final int EUCLEAN = 117;
  private static final int ALWAYS = 1 << 30;
  private static final int MAX_CALLS = 2_000;
  private static final byte[] KEY = {1};

  private final RocksEngines engines = new RocksEngines(EngineConfig.small());
  private final PosixDisk disk = new PosixDisk();
  private final Path root;
  private final Path store;

  private FailingReads(Path root) {
    this.root = root;
    this.store = root.resolve("store");
  }

  public static void main(String[] arguments) throws IOException {
    new FailingReads(Path.of(arguments[0])).run();
  }

  private void run() throws IOException {
    try (var engine = engines.openWithoutCompactions(store)) {
      addTable(engine);
      addTable(engine);
      sweep("scrub", () -> engine.files().forEach(engine::verify));
      sweep("checkpoint", () -> checkpoint(engine, "linked"));
      report("checkpoint without links", catchThrowable(() -> checkpoint(engine, "no-links")));
    }
    sweep("disk", this::readFiles);
    sweep("verify", () -> engines.verify(store));
    try (var engine = engines.openWithoutCompactions(store)) {
      // Each failed open leaves more files to read, so it gets a copy.
      Path copy = root.resolve("copy");
      ThrowingCallable renew =
          () -> {
            disk.deleteTree(copy);
            engine.checkpoint(copy);
          };
      sweep("open", renew, () -> openAndRead(copy));
    }
    report("no descriptors", withoutDescriptors());
    try (var engine = engines.openWithoutCompactions(store)) {
      failCompaction(engine);
    }
    try (var engine = engines.openWithoutCompactions(store)) {
      var table = engine.files().getFirst();
      Files.delete(store.resolve(table.name()));
      report("scrub of a missing table", catchThrowable(() -> engine.verify(table)));
    }
    report("open with a missing table", catchThrowable(() -> openAndRead(store)));
  }

  private static void sweep(String scenario, ThrowingCallable work) {
    sweep(scenario, () -> {}, work);
  }

  /** Fails each call once, and then each call together with all later ones. */
  private static void sweep(String scenario, ThrowingCallable prepare, ThrowingCallable work) {
    var classes = new TreeSet<String>();
    for (int count : new int[] {1, ALWAYS}) {
      boolean hasFailed = true;
      for (int skip = 0; hasFailed; skip++) {
        assertThat(skip).isLessThan(MAX_CALLS);
        assertThatCode(prepare).doesNotThrowAnyException();
        plan(count == 1 ? EIO : EUCLEAN, skip, count);
        var failure = catchThrowable(work);
        hasFailed = plan(0, 0, 0);
        if (failure != null) {
          String found = classOf(failure);
          classes.add(found.equals("unreadable") ? found : found + " " + failure);
        }
      }
    }
    System.out.println(scenario + ": " + String.join("\n", classes));
  }

  private void readFiles() throws IOException {
    assertThat(disk.exists(store.resolve("CURRENT"))).isTrue();
    assertThat(disk.list(store)).contains("CURRENT");
    try (var file = disk.open(store.resolve("CURRENT"), Disk.Mode.READ)) {
      assertThat(file.read(ByteBuffer.allocate(100), 0)).isEqualTo(file.size());
    }
  }

  private void openAndRead(Path directory) {
    try (var engine = engines.openWithoutCompactions(directory)) {
      assertThat(engine.get(Family.META, KEY)).isPresent();
    }
  }

  private void checkpoint(KvEngine engine, String name) {
    engine.checkpoint(root.resolveSibling(name + System.nanoTime()));
  }

  private @Nullable Throwable withoutDescriptors() throws IOException {
    var hoard = new ArrayList<FileChannel>();
    try (var engine = engines.openWithoutCompactions(store)) {
      var table = engine.files().getFirst();
      var _ =
          catchThrowable(
              () -> {
                while (hoard.size() < MAX_CALLS) {
                  hoard.add(FileChannel.open(Path.of("/dev/null")));
                }
              });
      var failure = catchThrowable(() -> engine.verify(table));
      for (var channel : hoard) {
        channel.close();
      }
      return failure;
    }
  }

  private static void failCompaction(KvEngine engine) {
    engine.allowCompactions(true);
    addTable(engine);
    plan(EIO, 0, ALWAYS);
    var _ =
        catchThrowable(() -> engine.rewriteFiles(List.of(ValueRange.ALL), true, Long.MAX_VALUE));
    plan(0, 0, 0);
    report("write after a compaction", catchThrowable(() -> addTable(engine)));
    report("flush after a compaction", catchThrowable(engine::flush));
    report("check after a compaction", catchThrowable(engine::requireSound));
  }

  private static void addTable(KvEngine engine) {
    var batch = new EngineBatch();
    batch.put(Family.META, KEY, KEY);
    engine.write(batch);
    engine.flush();
  }

  private static void report(String scenario, @Nullable Throwable failure) {
    System.out.println(scenario + ": " + classOf(failure));
  }

  private static String classOf(@Nullable Throwable failure) {
    return switch (failure) {
      case null -> "none";
      case EngineException e when e.isDamage() -> "corrupt";
      case EngineException e when e.isReadError() -> "unreadable";
      case Disk.ReadException _ -> "unreadable";
      default -> "other";
    };
  }

  /** Returns whether the previous plan has failed a call. */
  private static boolean plan(int error, int skip, int count) {
    return Files.isReadable(Path.of("/read-faults/%d/%d/%d".formatted(error, skip, count)));
  }
}
