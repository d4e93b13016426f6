/**
 * The file format of bbolt, the database under etcd: a B+tree in pages, without a log. Files are
 * written front to back in one go, and read without trust in any number that they hold.
 */
@NullMarked
package dev.keelson.etcd.bolt;

import org.jspecify.annotations.NullMarked;
