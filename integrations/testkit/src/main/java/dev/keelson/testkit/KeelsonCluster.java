package dev.keelson.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Starts an in-memory Keelson cluster in this JVM for a test class or test method.
 *
 * <p>Test methods, lifecycle methods and constructors can declare these parameters:
 *
 * <ul>
 *   <li>{@link dev.keelson.embedded.EmbeddedCluster}: the cluster, with methods to kill, restart,
 *       pause and partition members.
 *   <li>{@link dev.keelson.client.KeelsonClient}: a client for all members, which the extension
 *       closes.
 *   <li>{@link dev.keelson.faults.ClientLink}: endpoints for a client that the test can cut off.
 *       Each parameter is a separate link, which the extension closes.
 *   <li>{@code List<String>} annotated with {@link Endpoints}: the client endpoints.
 * </ul>
 *
 * <p>On a method, the annotation gives that test its own cluster. On a class, all tests share one
 * cluster and never run in parallel. Before each test, the extension restarts stopped members and
 * clears all injected faults. Unless {@link #keepData} is set, it also resets the keys, leases and
 * prefix quotas to their state before the first test, so every test sees what {@code @BeforeAll}
 * has written.
 *
 * <pre>{@code
 * @KeelsonCluster(members = 3)
 * class FailoverTest {
 *   @Test
 *   void anotherLeads(EmbeddedCluster cluster, KeelsonClient client) {
 *     cluster.kill(cluster.awaitLeader());
 *     assertThat(client.kv().get("k")).isEmpty();
 *   }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Execution(ExecutionMode.SAME_THREAD)
@ExtendWith(ClusterExtension.class)
public @interface KeelsonCluster {
  /** The number of members, which should be odd. */
  int members() default 1;

  /**
   * Whether to enable TLS for all connections. An injected {@code KeelsonClient} is configured
   * automatically. Other clients need {@link
   * dev.keelson.embedded.EmbeddedCluster#clientCertificate()}.
   */
  boolean tls() default false;

  /**
   * The server flags for all members, each as {@code name=value}, such as {@code
   * "auto-compaction-retention=1h"}.
   */
  String[] flags() default {};

  /** Whether to keep keys and leases between the tests of a class. */
  boolean keepData() default false;
}
