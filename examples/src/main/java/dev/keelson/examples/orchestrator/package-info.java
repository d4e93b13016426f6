/**
 * An orchestrator whose controllers reconcile running tasks with the desired state in the store.
 */
@NullMarked
package dev.keelson.examples.orchestrator;

import org.jspecify.annotations.NullMarked;
