package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Item;
import java.util.List;

/**
 * A broken rule.
 *
 * @param rule its number in docs/internals/rules.md, or a word
 * @param evidence the smallest part of the history that shows it
 */
public record Violation(String rule, String explanation, List<Item> evidence) {
  public Violation {
    evidence = List.copyOf(evidence);
  }

  @Override
  public String toString() {
    var text = new StringBuilder(rule).append(": ").append(explanation);
    evidence.forEach(item -> text.append("\n    ").append(item));
    return text.toString();
  }
}
