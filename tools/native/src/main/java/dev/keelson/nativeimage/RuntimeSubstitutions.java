package dev.keelson.nativeimage;

import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import java.lang.ref.Reference;
import org.graalvm.word.UnsignedWord;
import org.graalvm.word.WordFactory;

/** Changes to the runtime of GraalVM 25 for which it has no option. */
@SuppressWarnings("unused") // the builder reads these classes
final class RuntimeSubstitutions {
  private RuntimeSubstitutions() {}

  /** The runtime accepts a processor count only from the command line, which is Keelson's. */
  @TargetClass(className = "com.oracle.svm.core.IsolateArgumentParser")
  static final class ArgumentParser {
    @Substitute
    void verifyOptionValues() {
      // NativeMain has set the options.
    }
  }

  /**
   * With the default of 128 MiB, even an idle member would fill the largest young generation. With
   * less than 40 MiB, a member would collect garbage while it starts.
   */
  @TargetClass(className = "com.oracle.svm.core.genscavenge.AbstractCollectionPolicy")
  static final class CollectionPolicy {
    @Substitute
    UnsignedWord getInitialHeapSize() {
      return WordFactory.unsigned(40L << 20);
    }
  }

  /**
   * While collections take under 5% of the time, the policy shrinks the eden space to 4 MiB. Each
   * one pauses the member for a millisecond, so this stops at the initial size.
   */
  @TargetClass(className = "com.oracle.svm.core.genscavenge.AdaptiveCollectionPolicy")
  static final class AdaptivePolicy {
    @Substitute
    static UnsignedWord adjustEdenForFootprint(UnsignedWord eden, UnsignedWord edenAndPromoted) {
      return eden.aboveThan(12 << 20) ? eden.subtract(512 << 10) : eden; // by one chunk
    }
  }

  /** In Java 25.0.5, this method calls a new native one, which GraalVM up to 25.0.4 lacks. */
  @TargetClass(Reference.class)
  static final class References {
    @Substitute
    Object get() {
      return ReferenceInternals.getReferent((Reference<?>) (Object) this);
    }
  }

  @TargetClass(className = "com.oracle.svm.core.heap.ReferenceInternals")
  static final class ReferenceInternals {
    @Alias
    static native Object getReferent(Reference<?> reference);
  }
}
