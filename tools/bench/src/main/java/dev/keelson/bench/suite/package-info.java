/**
 * The most important loads in turn on members that it starts itself, of Keelson and of another
 * store beside it, and a page about what was found.
 */
@NullMarked
package dev.keelson.bench.suite;

import org.jspecify.annotations.NullMarked;
