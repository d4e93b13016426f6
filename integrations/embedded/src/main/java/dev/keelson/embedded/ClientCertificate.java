package dev.keelson.embedded;

import java.nio.file.Path;

/**
 * The PEM files that a client needs to connect to an embedded cluster with TLS. Pass them to {@code
 * Tls.trusting(authority).showing(certificate, key)}. When authentication is enabled, the
 * certificate identifies the user {@code root}.
 *
 * @param authority the CA certificate that signed the members' certificates
 * @param certificate the client certificate
 * @param key the client's private key
 */
public record ClientCertificate(Path authority, Path certificate, Path key) {}
