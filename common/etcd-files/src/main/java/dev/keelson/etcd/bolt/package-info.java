/**
 * Reads and writes the file format of bbolt, etcd's B+tree database. The writer produces a file in
 * one sequential pass. The reader validates every size and offset in the file.
 */
@NullMarked
package dev.keelson.etcd.bolt;

import org.jspecify.annotations.NullMarked;
