/** A live migration from etcd and back, under load and with faults. */
@NullMarked
package dev.keelson.system.migration;

import org.jspecify.annotations.NullMarked;
