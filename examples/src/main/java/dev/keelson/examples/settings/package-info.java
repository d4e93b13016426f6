/** Configuration that is updated at run time. */
@NullMarked
package dev.keelson.examples.settings;

import org.jspecify.annotations.NullMarked;
