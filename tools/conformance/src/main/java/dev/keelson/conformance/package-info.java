/** Numbered cases of etcd's behaviour, which run against any endpoint of the etcd v3 API. */
@NullMarked
package dev.keelson.conformance;

import org.jspecify.annotations.NullMarked;
