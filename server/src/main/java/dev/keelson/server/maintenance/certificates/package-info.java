/** Certificates of a running member: opened at its start, and followed while their files change. */
@NullMarked
package dev.keelson.server.maintenance.certificates;

import org.jspecify.annotations.NullMarked;
