package dev.keelson.nativeimage;

import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import com.oracle.svm.core.annotate.TargetElement;
import org.graalvm.nativeimage.PinnedObject;
import org.graalvm.nativeimage.c.function.CFunction;
import org.graalvm.word.PointerBase;

/**
 * Runs the JDK's AES-GCM with the CPU's instructions, as a JVM does. Otherwise, the TLS connections
 * of commands and to buckets carry only about 30 MB/s. The JDK's callers check the array bounds.
 */
@SuppressWarnings({"unused", "NullAway.Init"}) // the builder reads these classes
final class CipherSubstitutions {
  private static final String PROVIDER = "com.sun.crypto.provider.";
  private static final int BLOCK_BYTES = 16;

  private CipherSubstitutions() {}

  /** Defined in aes_gcm.c. The CPU is asked once, at run time. */
  private static final class Instructions {
    static final boolean AVAILABLE = isAvailable() != 0;

    private Instructions() {}

    @CFunction("keelson_has_aes_gcm")
    private static native int isAvailable();

    @CFunction("keelson_aes_ctr")
    static native void encrypt(
        PointerBase keys,
        int rounds,
        PointerBase counter,
        PointerBase in,
        PointerBase out,
        int blocks);

    @CFunction("keelson_ghash")
    static native void hash(PointerBase state, PointerBase key, PointerBase in, int blocks);
  }

  @TargetClass(className = PROVIDER + "SymmetricCipher")
  static final class BlockCipher {
    @Alias
    native void encryptBlock(byte[] in, int from, byte[] out, int to);
  }

  @TargetClass(className = PROVIDER + "AESCrypt")
  static final class Aes {
    @Alias
    @TargetElement(name = "K")
    int[] roundKeys;
  }

  @TargetClass(className = PROVIDER + "FeedbackCipher")
  static final class Mode {
    @Alias BlockCipher embeddedCipher;
  }

  @TargetClass(className = PROVIDER + "CounterMode")
  static final class CounterMode {
    @Alias byte[] counter;
    @Alias byte[] encryptedCounter;
    @Alias int used;

    @Alias
    static native void increment(byte[] counter);

    @Substitute
    int implCrypt(byte[] in, int from, int length, byte[] out, int to) {
      Object mode = this;
      Object cipher = ((Mode) mode).embeddedCipher;
      int done = 0;
      if (used == BLOCK_BYTES && cipher instanceof Aes aes && Instructions.AVAILABLE) {
        try (var keys = PinnedObject.create(aes.roundKeys);
            var next = PinnedObject.create(counter);
            var input = PinnedObject.create(in);
            var output = PinnedObject.create(out)) {
          Instructions.encrypt(
              keys.addressOfArrayElement(0),
              aes.roundKeys.length * Integer.BYTES / BLOCK_BYTES - 1,
              next.addressOfArrayElement(0),
              input.addressOfArrayElement(from),
              output.addressOfArrayElement(to),
              length / BLOCK_BYTES);
        }
        done = length - length % BLOCK_BYTES;
      }
      for (; done < length; done++) {
        if (used == counter.length) {
          ((BlockCipher) cipher).encryptBlock(counter, 0, encryptedCounter, 0);
          increment(counter);
          used = 0;
        }
        out[to + done] = (byte) (in[from + done] ^ encryptedCounter[used]);
        used++;
      }
      return length;
    }
  }

  @TargetClass(className = PROVIDER + "GHASH")
  static final class Ghash {
    private Ghash() {}

    @Alias
    static native void processBlock(byte[] in, int from, long[] state, long[] key);

    @Substitute
    static void processBlocks(byte[] in, int from, int blocks, long[] state, long[] key) {
      if (!Instructions.AVAILABLE) {
        for (int i = 0; i < blocks; i++) {
          processBlock(in, from + i * BLOCK_BYTES, state, key);
        }
        return;
      }
      try (var sum = PinnedObject.create(state);
          var factor = PinnedObject.create(key);
          var input = PinnedObject.create(in)) {
        Instructions.hash(
            sum.addressOfArrayElement(0),
            factor.addressOfArrayElement(0),
            input.addressOfArrayElement(from),
            blocks);
      }
    }
  }
}
