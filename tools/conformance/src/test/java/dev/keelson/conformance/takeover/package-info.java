/** Compares the takeover of real etcd clusters with a restart of etcd. */
@NullMarked
package dev.keelson.conformance.takeover;

import org.jspecify.annotations.NullMarked;
