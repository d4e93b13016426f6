/**
 * Loads TLS certificates, keys, CA bundles and revocation lists from files, and reloads them when
 * they change.
 */
@NullMarked
package dev.keelson.tls;

import org.jspecify.annotations.NullMarked;
