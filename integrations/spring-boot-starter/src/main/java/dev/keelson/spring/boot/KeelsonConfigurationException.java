package dev.keelson.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** A reason not to start. Boot's own exceptions would print values, which may be passwords. */
final class KeelsonConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String problem;
  private final String action;

  KeelsonConfigurationException(String problem, String action) {
    this(problem, action, null);
  }

  KeelsonConfigurationException(String problem, String action, @Nullable Throwable cause) {
    super(problem + ". " + action + ".", cause);
    this.problem = problem;
    this.action = action;
  }

  /** Prints the problem and the remedy instead of a stack trace. */
  static final class Analyzer extends AbstractFailureAnalyzer<KeelsonConfigurationException> {
    @Override
    protected FailureAnalysis analyze(Throwable root, KeelsonConfigurationException cause) {
      return new FailureAnalysis(cause.problem + ".", cause.action + ".", cause);
    }
  }
}
