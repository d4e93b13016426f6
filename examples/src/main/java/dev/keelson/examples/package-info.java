/** Example applications that use Keelson. */
@NullMarked
package dev.keelson.examples;

import org.jspecify.annotations.NullMarked;
