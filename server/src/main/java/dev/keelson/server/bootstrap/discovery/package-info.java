/**
 * Where a member without data finds the others of its cluster, if its flags do not name them: in
 * SRV records, or in a cluster that runs already.
 */
@NullMarked
package dev.keelson.server.bootstrap.discovery;

import org.jspecify.annotations.NullMarked;
