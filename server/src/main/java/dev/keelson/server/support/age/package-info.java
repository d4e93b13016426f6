/** Encryption in the age format, for backups. */
@NullMarked
package dev.keelson.server.support.age;

import org.jspecify.annotations.NullMarked;
