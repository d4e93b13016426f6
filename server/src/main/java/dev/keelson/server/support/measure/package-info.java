/** Measurements that the stages keep, cheap to record and readable by any thread. */
@NullMarked
package dev.keelson.server.support.measure;

import org.jspecify.annotations.NullMarked;
