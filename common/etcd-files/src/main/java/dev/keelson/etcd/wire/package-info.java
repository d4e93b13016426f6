/** Reads protobuf messages that etcd has in its files alone, by the numbers of their fields. */
@NullMarked
package dev.keelson.etcd.wire;

import org.jspecify.annotations.NullMarked;
