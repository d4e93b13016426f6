/**
 * A cluster whose majority is lost for good goes on with one of its members: their directories are
 * read and compared, and the best becomes the only member.
 */
@NullMarked
package dev.keelson.server.bootstrap.recovery;

import org.jspecify.annotations.NullMarked;
