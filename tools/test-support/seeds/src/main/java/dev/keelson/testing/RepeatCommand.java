package dev.keelson.testing;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/** Adds the command that repeats it to each failure of a test that uses {@link Seeds}. */
public final class RepeatCommand implements InvocationInterceptor, TestExecutionExceptionHandler {
  private static final ExtensionContext.Namespace ARGUMENTS =
      ExtensionContext.Namespace.create(RepeatCommand.class);

  @Override
  public void interceptTestTemplateMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    context.getStore(ARGUMENTS).put(context.getUniqueId(), call.getArguments());
    invocation.proceed();
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    List<Long> issued = Seeds.issuedTo(context.getRequiredTestClass());
    if (issued.isEmpty() || failure instanceof TestAbortedException) {
      throw failure;
    }
    String command =
        "./dev test %s '%s#%s' -Dkeelson.tier=%s %s"
            .formatted(
                Commit.ROOT.relativize(Path.of("").toAbsolutePath()),
                context.getRequiredTestClass().getName().replaceFirst(".*\\.", ""),
                context.getRequiredTestMethod().getName(),
                Tier.current(),
                seedOptions(context, issued));
    throw new AssertionError("Repeat with: " + command + "\n" + failure, failure);
  }

  private static String seedOptions(ExtensionContext context, List<Long> issued) {
    List<?> arguments = context.getStore(ARGUMENTS).get(context.getUniqueId(), List.class);
    List<Long> candidates =
        arguments == null || issued.size() == 1
            ? issued
            : issued.stream().filter(arguments::contains).toList();
    if (candidates.size() == 1) {
      return "-Dkeelson.seed=" + candidates.get(0);
    }
    // The test loops over its seeds, so the command must produce all of them again.
    String count = System.getProperty("keelson.seeds");
    return "-Dkeelson.commit=" + Commit.id() + (count == null ? "" : " -Dkeelson.seeds=" + count);
  }
}
