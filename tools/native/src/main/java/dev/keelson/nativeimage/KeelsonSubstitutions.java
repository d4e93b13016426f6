package dev.keelson.nativeimage;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.graalvm.nativeimage.UnmanagedMemory;
import org.graalvm.nativeimage.c.type.CTypeConversion;
import org.graalvm.nativeimage.c.type.VoidPointer;
import org.graalvm.word.WordFactory;

/** Replaces Keelson's uses of the foreign function API, and its code for HotSpot. */
@SuppressWarnings("unused") // the builder reads these classes
final class KeelsonSubstitutions {
  private KeelsonSubstitutions() {}

  @TargetClass(className = "dev.keelson.cli.service.NotifySocket")
  static final class NotifySocket {
    @Substitute
    static boolean sendDatagram(byte[] address, byte[] message) {
      return Libc.sendDatagram(address, message);
    }
  }

  @TargetClass(className = "dev.keelson.cli.service.EtcdProcess")
  static final class EtcdProcess {
    @Substitute
    static void restoreDefault(int signal, boolean raise) {
      Libc.restoreDefaultAction(signal);
      if (raise) {
        Libc.raise(signal);
      }
    }
  }

  @TargetClass(className = "dev.keelson.cli.ctl.Signals")
  static final class Signals {
    @Substitute
    static void stopIgnoring(int number) {
      Libc.restoreDefaultAction(number);
    }
  }

  /** A native program starts a child by copying itself, which would stall a member. */
  @TargetClass(className = "dev.keelson.machine.work.LowPriority")
  static final class LowPriority {
    @Substitute
    static void of(List<String> threads) {
      for (String thread : threads) {
        Libc.lowerPriority(Integer.parseInt(thread));
      }
    }
  }

  @TargetClass(className = "dev.keelson.cli.HeapTrim")
  static final class HeapTrim {
    @Substitute
    static void start() {
      NativeHeapTrim.start(); // this runtime's collector shrinks the Java heap automatically
    }
  }

  @TargetClass(className = "dev.keelson.cli.service.Malloc")
  static final class Malloc {
    @Substitute
    static void setOption(int option, int value) {
      Libc.mallopt(option, value);
    }
  }

  @TargetClass(className = "dev.keelson.cli.OptimizingCompiler")
  static final class OptimizingCompiler {
    @Substitute
    static void yieldToRequests() {
      // There is no JIT compiler.
    }
  }

  @Substitute
  @TargetClass(className = "dev.keelson.storage.mvcc.engine.NativeMemory")
  static final class NativeMemory implements AutoCloseable {
    private final List<Long> addresses;

    @Substitute
    NativeMemory(boolean shared) {
      addresses = new ArrayList<>();
    }

    @Substitute
    public ByteBuffer allocate(int bytes) {
      VoidPointer memory = UnmanagedMemory.calloc(Math.max(1, bytes));
      addresses.add(memory.rawValue());
      return CTypeConversion.asByteBuffer(memory, bytes);
    }

    @Substitute
    @Override
    public void close() {
      while (!addresses.isEmpty()) {
        long address = addresses.removeLast();
        UnmanagedMemory.free(WordFactory.pointer(address));
      }
    }
  }
}
