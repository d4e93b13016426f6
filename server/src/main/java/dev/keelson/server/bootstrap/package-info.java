/**
 * Startup and membership of this member. {@link dev.keelson.server.bootstrap.StartupPlan} lists
 * every way to start: {@code StartupObserver} collects the facts, {@code StartupPlanner} decides,
 * and {@code StartupExecutor} acts. {@code MembershipTasks} runs afterwards.
 */
@NullMarked
package dev.keelson.server.bootstrap;

import org.jspecify.annotations.NullMarked;
