/** Integrates a member's process with its service manager and the C library. */
@NullMarked
package dev.keelson.cli.service;

import org.jspecify.annotations.NullMarked;
