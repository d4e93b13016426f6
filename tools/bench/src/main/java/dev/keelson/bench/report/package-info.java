/** What a measurement has found, as data, and the ways to write it: JSON and plots. */
@NullMarked
package dev.keelson.bench.report;

import org.jspecify.annotations.NullMarked;
