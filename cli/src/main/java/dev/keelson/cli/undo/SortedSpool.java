package dev.keelson.cli.undo;

import dev.keelson.etcd.bolt.OpenFile;
import dev.keelson.machine.disk.UnlinkedFile;
import dev.keelson.server.backup.Scratch;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts any number of items in limited memory. Items that do not fit go to a file that only its
 * owner can open and that is unlinked before the first write, because they hold values. Methods
 * throw {@link UncheckedIOException} if that file fails. Used by one thread.
 */
final class SortedSpool<T extends SortedSpool.Item> implements Iterable<T>, AutoCloseable {
  private static final int BUFFER_BYTES = 32 << 10;

  private final Space space;
  private final Comparator<T> order;
  private final Reader<T> reader;
  private final List<T> held = new ArrayList<>();
  private final List<Run> runs = new ArrayList<>();
  private long heldBytes;
  private @Nullable FileChannel file;

  interface Item {
    /** Its approximate size in memory. */
    int bytes();

    void write(DataOutputStream out) throws IOException;
  }

  @FunctionalInterface
  interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  /**
   * Where a spool keeps its items.
   *
   * @param memoryBytes how much it holds before it writes to the directory
   */
  record Space(Path directory, long memoryBytes) {
    /** The message for a failure of a temporary file. */
    String describe(UncheckedIOException failure) {
      return failure instanceof Scratch.UnusableException
          ? String.valueOf(failure.getMessage())
          : "cannot use a temporary file in %s: %s. Set TMPDIR to a directory with free space"
              .formatted(directory, failure.getCause());
    }
  }

  /** Sorted items in the file. */
  private record Run(long position, int count) {}

  private record Head<T>(T item, Iterator<T> rest) {}

  SortedSpool(Space space, Comparator<T> order, Reader<T> reader) {
    this.space = space;
    this.order = order;
    this.reader = reader;
  }

  void add(T item) {
    held.add(item);
    heldBytes += item.bytes();
    if (heldBytes > space.memoryBytes()) {
      try {
        spill();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void spill() throws IOException {
    FileChannel channel = file;
    if (channel == null) {
      channel = UnlinkedFile.create(space.directory(), "keelson-undo");
      file = channel;
    }
    held.sort(order);
    runs.add(new Run(channel.position(), held.size()));
    var out =
        new DataOutputStream(
            new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES));
    for (T item : held) {
      item.write(out);
    }
    out.flush();
    held.clear();
    heldBytes = 0;
  }

  /** All items in order. Nothing may be added while the iterator is used. */
  @Override
  public Iterator<T> iterator() {
    held.sort(order);
    FileChannel channel = file;
    if (channel == null) {
      return held.iterator();
    }
    var heads = new PriorityQueue<Head<T>>(Comparator.comparing(Head::item, order));
    advance(heads, held.iterator());
    runs.forEach(run -> advance(heads, read(channel, run)));
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return !heads.isEmpty();
      }

      @Override
      public T next() {
        Head<T> first = heads.remove();
        advance(heads, first.rest());
        return first.item();
      }
    };
  }

  private void advance(PriorityQueue<Head<T>> heads, Iterator<T> items) {
    if (items.hasNext()) {
      heads.add(new Head<>(items.next(), items));
    }
  }

  private Iterator<T> read(FileChannel channel, Run run) {
    var in =
        new DataInputStream(
            new BufferedInputStream(OpenFile.content(channel, run.position()), BUFFER_BYTES));
    return new Iterator<>() {
      private int left = run.count();

      @Override
      public boolean hasNext() {
        return left > 0;
      }

      @Override
      public T next() {
        if (left == 0) {
          throw new NoSuchElementException();
        }
        left--;
        try {
          return reader.read(in);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    };
  }

  @Override
  public void close() {
    held.clear();
    if (file != null) {
      try {
        file.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
