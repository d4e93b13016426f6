package dev.keelson.nativeimage;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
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
