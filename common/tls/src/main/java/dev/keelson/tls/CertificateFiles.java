package dev.keelson.tls;

import java.nio.file.Path;

/** A certificate with its chain, and its private key, both in PEM. */
public record CertificateFiles(Path certificate, Path key) {}
