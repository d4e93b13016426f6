/** How endpoints are written and reached, as in etcd's Go libraries. */
@NullMarked
package dev.keelson.api.net;

import org.jspecify.annotations.NullMarked;
