package dev.keelson.tls;

import java.nio.file.Path;

/**
 * How long the certificates of a file are valid.
 *
 * @param endEpochSeconds of the one that ends first; among authorities, which replace each other,
 *     of the one that ends last
 */
public record CertificateLife(Path file, long endEpochSeconds) {}
