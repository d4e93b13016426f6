package dev.keelson.tls;

/** One part of a file: a certificate, a key, a list or something else. */
final class PemPart {
  /** The label of a file that has none, as it is in DER. */
  static final String DER = "";

  private final String label;
  private final int line;
  private final boolean encrypted;
  private final byte[] content;

  PemPart(String label, int line, boolean encrypted, byte[] content) {
    this.label = label;
    this.line = line;
    this.encrypted = encrypted;
    this.content = content;
  }

  String label() {
    return label;
  }

  boolean isDer() {
    return label.equals(DER);
  }

  /** Where it begins in its file, from 1. */
  int line() {
    return line;
  }

  /** Whether its headers say so, as they do of old keys. */
  boolean isEncrypted() {
    return encrypted;
  }

  /** In DER. */
  byte[] content() {
    return content;
  }
}
