/** Loads a member's certificates at startup and reloads them when their files change. */
@NullMarked
package dev.keelson.server.maintenance.certificates;

import org.jspecify.annotations.NullMarked;
