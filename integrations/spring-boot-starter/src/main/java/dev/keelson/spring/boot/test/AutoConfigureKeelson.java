package dev.keelson.spring.boot.test;

import dev.keelson.spring.boot.KeelsonAutoConfiguration;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.TestPropertySource;

/**
 * Connects the application under test to an in-memory cluster, which needs no Docker. The cluster
 * is a bean, so a test can inject it to kill and restart members.
 *
 * <p>The cluster and its data live as long as the application context, which Spring shares between
 * test classes with the same configuration. Use {@code @DirtiesContext} for a new cluster. The
 * endpoints, credentials and SSL bundle in the application's properties are not used. A {@code
 * keelson:} import starts empty and receives the keys that the test writes.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ImportAutoConfiguration(KeelsonAutoConfiguration.class)
@TestPropertySource(properties = "keelson.config.preload=false")
public @interface AutoConfigureKeelson {
  /** The number of members, which should be odd. */
  int members() default 1;

  /** The server flags for all members, each as {@code name=value}. */
  String[] flags() default {};
}
