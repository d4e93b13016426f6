/** Chooses the seeds and the volume of randomized tests, and keeps safety tests from skipping. */
@NullMarked
package dev.keelson.testing;

import org.jspecify.annotations.NullMarked;
