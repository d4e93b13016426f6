/** Ports of loopback that are kept while nothing listens on them. */
@NullMarked
package dev.keelson.machine.net;

import org.jspecify.annotations.NullMarked;
