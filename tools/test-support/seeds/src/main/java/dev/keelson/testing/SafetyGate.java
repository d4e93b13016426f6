package dev.keelson.testing;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * With {@code -Dkeelson.strict=true}, which CI sets, a test tagged {@code safety} fails instead of
 * being skipped. The exception is a {@link MissingPrivilege}, because CI cannot install that.
 */
public final class SafetyGate
    implements TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {
  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable thrown)
      throws Throwable {
    if (Boolean.getBoolean("keelson.strict")
        && thrown instanceof TestAbortedException
        && !(thrown instanceof MissingPrivilege)
        && context.getTags().contains("safety")) {
      throw new AssertionError("a safety test was skipped: " + thrown.getMessage(), thrown);
    }
    throw thrown;
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable thrown)
      throws Throwable {
    handleTestExecutionException(context, thrown);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable thrown)
      throws Throwable {
    handleTestExecutionException(context, thrown);
  }
}
