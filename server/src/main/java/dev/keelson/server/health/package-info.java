/**
 * The health policy (ADR 37): detectors report facts, and one pure function decides how a member
 * reacts to them.
 */
@NullMarked
package dev.keelson.server.health;

import org.jspecify.annotations.NullMarked;
