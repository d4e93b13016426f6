/** Benchmarks of real Kubernetes programs, on clusters that the benchmark suite starts. */
@NullMarked
package dev.keelson.benchextra.kubernetes;

import org.jspecify.annotations.NullMarked;
