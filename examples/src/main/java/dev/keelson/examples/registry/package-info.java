/** Service registration and discovery. */
@NullMarked
package dev.keelson.examples.registry;

import org.jspecify.annotations.NullMarked;
