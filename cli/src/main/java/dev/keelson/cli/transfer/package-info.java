/** {@code keelson export} and {@code import}: keys to and from a file. */
@NullMarked
package dev.keelson.cli.transfer;

import org.jspecify.annotations.NullMarked;
