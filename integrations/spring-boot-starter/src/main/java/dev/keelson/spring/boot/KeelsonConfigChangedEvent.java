package dev.keelson.spring.boot;

import java.util.Set;

/**
 * Published after imported configuration has changed in the {@code Environment}.
 *
 * @param revision the revision of the store at which all imports were read
 * @param names the names of the properties that were added, changed or removed
 */
public record KeelsonConfigChangedEvent(long revision, Set<String> names) {
  public KeelsonConfigChangedEvent {
    names = Set.copyOf(names);
  }
}
