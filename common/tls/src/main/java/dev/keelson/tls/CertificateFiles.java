package dev.keelson.tls;

import java.nio.file.Path;

/** The paths of a certificate chain and its private key. */
public record CertificateFiles(Path certificate, Path key) {}
