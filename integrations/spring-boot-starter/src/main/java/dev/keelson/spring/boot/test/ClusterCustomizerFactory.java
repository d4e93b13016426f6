package dev.keelson.spring.boot.test;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ClassUtils;

/** Spring loads this class for every test, so it must not refer to the optional test kit. */
final class ClusterCustomizerFactory implements ContextCustomizerFactory {
  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    var wanted =
        TestContextAnnotationUtils.findMergedAnnotation(testClass, AutoConfigureKeelson.class);
    if (wanted == null) {
      return null;
    }
    if (!ClassUtils.isPresent("dev.keelson.testkit.KeelsonCluster", testClass.getClassLoader())) {
      throw new IllegalStateException(
          "@AutoConfigureKeelson requires the test dependency dev.keelson:keelson-testkit");
    }
    return new ClusterCustomizer(wanted.members(), List.of(wanted.flags()));
  }
}
