package dev.keelson.conformance;

/** The result of a case. */
public sealed interface Outcome {
  /** The server behaved as the case requires. */
  record Passed() implements Outcome {}

  /** The server behaved differently. */
  record Failed(String reason) implements Outcome {}

  /** The case was not run: the environment lacks something it needs. */
  record Skipped(String reason) implements Outcome {}

  /** The server does not have the call at all. */
  record Unsupported(String reason) implements Outcome {}

  /** An etcd 3.4 behaved differently, as the case is marked. */
  record DiffersAsMarked(String reason) implements Outcome {}
}
