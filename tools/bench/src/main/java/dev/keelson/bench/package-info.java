/**
 * The load generator: asynchronous clients that use only the etcd v3 protocol, so that any endpoint
 * with this protocol is measured in the same way.
 */
@NullMarked
package dev.keelson.bench;

import org.jspecify.annotations.NullMarked;
