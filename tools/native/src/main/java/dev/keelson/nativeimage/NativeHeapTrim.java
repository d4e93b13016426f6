package dev.keelson.nativeimage;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Returns the memory that large responses and compactions have freed to the system
 * ("keelson-heap"), as {@code -XX:TrimNativeHeapInterval} does in a JVM.
 */
final class NativeHeapTrim {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private NativeHeapTrim() {}

  static void start() {
    Thread.ofPlatform().daemon().name("keelson-heap").start(NativeHeapTrim::run);
  }

  private static void run() {
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(INTERVAL_NANOS);
      Libc.trimHeap(0);
    }
  }
}
