package dev.keelson.nativeimage;

/** Initialized while the program is built. */
final class BuildFacts {
  /** The name and version of the builder. */
  static final String BUILDER = System.getProperty("keelson.native.builder", "unknown");

  private BuildFacts() {}
}
