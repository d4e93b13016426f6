/**
 * Distributed locks, elections and other recipes, built on leases, transactions and watches. A lock
 * protects writes to the store through its guard condition. To protect an external resource, you
 * must use the lock's fencing token.
 */
@NullMarked
package dev.keelson.client.recipe;

import org.jspecify.annotations.NullMarked;
