package dev.keelson.tls;

import java.nio.file.Path;

/**
 * The expiry time of the certificates in a file.
 *
 * @param file the certificate file
 * @param endEpochSeconds the earliest expiry in a certificate chain, or the latest expiry in a CA
 *     bundle, where a newer CA replaces an older one
 */
public record CertificateLife(Path file, long endEpochSeconds) {}
