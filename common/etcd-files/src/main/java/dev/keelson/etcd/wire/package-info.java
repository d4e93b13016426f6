/** Decodes, by field number, the protobuf messages that etcd uses only in its files. */
@NullMarked
package dev.keelson.etcd.wire;

import org.jspecify.annotations.NullMarked;
