/**
 * What GraalVM Native Image needs to build {@code keelson} as a native program. Classes named
 * {@code *Substitutions} replace methods of other classes in that program only.
 */
@NullMarked
package dev.keelson.nativeimage;

import org.jspecify.annotations.NullMarked;
