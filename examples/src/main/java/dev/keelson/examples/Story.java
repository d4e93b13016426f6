package dev.keelson.examples;

/** A runnable example. */
@FunctionalInterface
public interface Story {
  /** Runs the example, and throws an exception if an expected result does not occur. */
  void play(Stage stage) throws Exception;
}
