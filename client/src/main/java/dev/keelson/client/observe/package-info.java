/**
 * Adapters that report client events to metrics and tracing libraries. Those libraries are optional
 * dependencies, so add the library for each adapter that you use.
 */
@NullMarked
package dev.keelson.client.observe;

import org.jspecify.annotations.NullMarked;
