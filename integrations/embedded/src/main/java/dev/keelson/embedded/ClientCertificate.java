package dev.keelson.embedded;

import java.nio.file.Path;

/**
 * Files in PEM with which a client connects to a cluster with TLS, for {@code
 * Tls.trusting(authority).showing(certificate, key)}. Its user is {@code root} once authentication
 * is on.
 *
 * @param authority has signed the members' certificates
 */
public record ClientCertificate(Path authority, Path certificate, Path key) {}
