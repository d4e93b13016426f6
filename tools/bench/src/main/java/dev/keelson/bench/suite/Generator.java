package dev.keelson.bench.suite;

import java.util.List;

/** The load generator. */
@FunctionalInterface
public interface Generator {
  /**
   * Runs one load.
   *
   * @param arguments as {@code keelson bench} has them
   * @throws SuiteException if nothing could be measured
   */
  Measurement run(List<String> arguments) throws SuiteException;
}
