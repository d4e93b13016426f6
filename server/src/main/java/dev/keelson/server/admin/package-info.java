/** What the commands may do with a stopped member's data: examine, recover and restore it. */
@NullMarked
package dev.keelson.server.admin;

import org.jspecify.annotations.NullMarked;
