package dev.keelson.nativeimage;

import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import com.oracle.svm.core.annotate.TargetElement;
import java.util.zip.CRC32C;
import org.graalvm.nativeimage.PinnedObject;
import org.graalvm.nativeimage.c.function.CFunction;
import org.graalvm.word.Pointer;
import org.graalvm.word.PointerBase;
import org.graalvm.word.UnsignedWord;
import org.graalvm.word.WordFactory;

/** Replaces loops for which a JVM uses special instructions, and GraalVM 25 does not. */
@SuppressWarnings("unused") // the builder reads these classes
final class SpeedSubstitutions {
  private SpeedSubstitutions() {}

  /** Defined in crc32c.c. */
  @CFunction(value = "keelson_crc32c", transition = CFunction.Transition.NO_TRANSITION)
  private static native int crc32c(int crc, PointerBase bytes, int length);

  @TargetClass(CRC32C.class)
  static final class Checksum {
    private Checksum() {}

    @Substitute
    private static int updateBytes(int crc, byte[] bytes, int from, int to) {
      try (var pinned = PinnedObject.create(bytes)) {
        return crc32c(crc, pinned.addressOfArrayElement(from), to - from);
      }
    }

    @Substitute
    private static int updateDirectByteBuffer(int crc, long address, int from, int to) {
      return crc32c(crc, WordFactory.pointer(address + from), to - from);
    }
  }

  /** Defined in sha256.c. The CPU is asked once, at run time. */
  private static final class ShaExtensions {
    static final boolean AVAILABLE = isAvailable() != 0;

    private ShaExtensions() {}

    @CFunction("keelson_has_sha256")
    private static native int isAvailable();

    @CFunction("keelson_sha256")
    static native void compress(
        PointerBase state, PointerBase constants, PointerBase bytes, int blocks);
  }

  @TargetClass(className = "sun.security.provider.SHA2")
  @SuppressWarnings("NullAway.Init") // these are the JDK's fields
  static final class Sha256 {
    @Alias
    @TargetElement(name = "ROUND_CONSTS")
    static int[] constants;

    @Alias int[] state;
  }

  @TargetClass(className = "sun.security.provider.DigestBase")
  static final class Digest {
    @Alias int blockSize;

    @Alias
    native void implCompressMultiBlockCheck(byte[] bytes, int from, int lastFrom);

    @Alias
    native void implCompress(byte[] bytes, int from);

    @Substitute
    int implCompressMultiBlock(byte[] bytes, int from, int lastFrom) {
      implCompressMultiBlockCheck(bytes, from, lastFrom);
      int blocks = (lastFrom - from) / blockSize + 1;
      Object digest = this;
      if (digest instanceof Sha256 sha && ShaExtensions.AVAILABLE) {
        try (var state = PinnedObject.create(sha.state);
            var constants = PinnedObject.create(Sha256.constants);
            var input = PinnedObject.create(bytes)) {
          ShaExtensions.compress(
              state.addressOfArrayElement(0),
              constants.addressOfArrayElement(0),
              input.addressOfArrayElement(from),
              blocks);
        }
      } else {
        for (int i = 0; i < blocks; i++) {
          implCompress(bytes, from + i * blockSize);
        }
      }
      return from + blocks * blockSize;
    }
  }

  /** Every copy of an array or a buffer ends here. */
  @TargetClass(className = "com.oracle.svm.core.UnmanagedMemoryUtil")
  static final class Copy {
    private Copy() {}

    @Substitute
    @CFunction(value = "bcopy", transition = CFunction.Transition.NO_TRANSITION)
    static native void copyLongsForward(Pointer from, Pointer to, UnsignedWord size);

    @Substitute
    @CFunction(value = "bcopy", transition = CFunction.Transition.NO_TRANSITION)
    static native void copyLongsBackward(Pointer from, Pointer to, UnsignedWord size);
  }
}
