/** TLS from files: certificates, keys, authorities and revocation lists, read anew when changed. */
@NullMarked
package dev.keelson.tls;

import org.jspecify.annotations.NullMarked;
