/**
 * The commands that the Helm chart runs. {@code keelson reconcile} sets the membership, and {@code
 * keelson pod} runs a member that follows it (ADR 25).
 */
@NullMarked
package dev.keelson.cli.pod;

import org.jspecify.annotations.NullMarked;
