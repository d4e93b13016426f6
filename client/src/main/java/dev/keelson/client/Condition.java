package dev.keelson.client;

import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.Compare.CompareResult;
import dev.keelson.api.etcdserverpb.Compare.CompareTarget;
import java.util.function.BooleanSupplier;

/** An immutable condition on a key or key range in a {@link Txn}. */
public final class Condition {
  private final Compare compare;

  private final BooleanSupplier isPossible;

  private Condition(Compare compare, BooleanSupplier isPossible) {
    this.compare = compare;
    this.isPossible = isPossible;
  }

  /** As {@link #on(Bytes)}, with a UTF-8 key. */
  public static Chooser<Condition> on(String key) {
    return on(Bytes.of(key));
  }

  /** Starts a condition on one key. */
  public static Chooser<Condition> on(Bytes key) {
    return on(KeyRange.single(key));
  }

  /**
   * Starts a condition that must hold for every key in the range. If the range contains no keys, it
   * is compared like a key that does not exist.
   */
  public static Chooser<Condition> on(KeyRange range) {
    return new Plain(range);
  }

  /**
   * Returns a copy that is also false if the check is false when the transaction is submitted. The
   * check must not block.
   */
  public Condition onlyWhile(BooleanSupplier check) {
    return new Condition(compare, () -> isPossible.getAsBoolean() && check.getAsBoolean());
  }

  Compare compare() {
    if (isPossible.getAsBoolean()) {
      return compare;
    }
    // No key has a negative version.
    return compare.toBuilder()
        .setTarget(CompareTarget.VERSION)
        .setResult(CompareResult.LESS)
        .setVersion(0)
        .build();
  }

  private static final class Plain extends Chooser<Condition> {
    private Plain(KeyRange range) {
      super(range);
    }

    @Override
    Condition chosen(Condition condition) {
      return condition;
    }
  }

  /**
   * Selects the comparison of a condition. For a key that does not exist, the revisions, version
   * and lease are 0, and every comparison of the value is false.
   *
   * @param <T> the type that the comparison methods return
   */
  public abstract static class Chooser<T> {
    private final KeyRange range;

    Chooser(KeyRange range) {
      this.range = range;
    }

    abstract T chosen(Condition condition);

    /** Requires that the key exists. */
    public T exists() {
      return chosen(CompareTarget.VERSION, CompareResult.GREATER, builder().setVersion(0));
    }

    /** Requires that the key does not exist. */
    public T isAbsent() {
      return chosen(CompareTarget.VERSION, CompareResult.EQUAL, builder().setVersion(0));
    }

    /** Requires that the key has not been modified or deleted since {@code seen} was read. */
    public T isStill(KeyValue seen) {
      return modRevisionIs(seen.modRevision());
    }

    /** Requires that the key exists and has the given value. */
    public T valueIs(Bytes value) {
      return chosen(CompareTarget.VALUE, CompareResult.EQUAL, value(value));
    }

    /** As {@link #valueIs(Bytes)}, with a UTF-8 value. */
    public T valueIs(String value) {
      return valueIs(Bytes.of(value));
    }

    /** Requires that the key exists and has a different value. */
    public T valueIsNot(Bytes value) {
      return chosen(CompareTarget.VALUE, CompareResult.NOT_EQUAL, value(value));
    }

    /** Requires that the key exists and its value sorts before the given bytes. */
    public T valueIsLess(Bytes than) {
      return chosen(CompareTarget.VALUE, CompareResult.LESS, value(than));
    }

    /** Requires that the key exists and its value sorts after the given bytes. */
    public T valueIsGreater(Bytes than) {
      return chosen(CompareTarget.VALUE, CompareResult.GREATER, value(than));
    }

    /** Requires that the key has the given {@linkplain KeyValue#version version}. */
    public T versionIs(long version) {
      return chosen(CompareTarget.VERSION, CompareResult.EQUAL, builder().setVersion(version));
    }

    /** Requires that the key's version is less than the given version. */
    public T versionIsLess(long than) {
      return chosen(CompareTarget.VERSION, CompareResult.LESS, builder().setVersion(than));
    }

    /** Requires that the key's version is greater than the given version. */
    public T versionIsGreater(long than) {
      return chosen(CompareTarget.VERSION, CompareResult.GREATER, builder().setVersion(than));
    }

    /** Requires that the key was created at the given revision. */
    public T createRevisionIs(long revision) {
      return chosen(
          CompareTarget.CREATE, CompareResult.EQUAL, builder().setCreateRevision(revision));
    }

    /** Requires that the key's create revision is less than the given revision. */
    public T createRevisionIsLess(long than) {
      return chosen(CompareTarget.CREATE, CompareResult.LESS, builder().setCreateRevision(than));
    }

    /** Requires that the key's create revision is greater than the given revision. */
    public T createRevisionIsGreater(long than) {
      return chosen(CompareTarget.CREATE, CompareResult.GREATER, builder().setCreateRevision(than));
    }

    /** Requires that the key was last modified at the given revision. */
    public T modRevisionIs(long revision) {
      return chosen(CompareTarget.MOD, CompareResult.EQUAL, builder().setModRevision(revision));
    }

    /** Requires that the key's modification revision is less than the given revision. */
    public T modRevisionIsLess(long than) {
      return chosen(CompareTarget.MOD, CompareResult.LESS, builder().setModRevision(than));
    }

    /** Requires that the key's modification revision is greater than the given revision. */
    public T modRevisionIsGreater(long than) {
      return chosen(CompareTarget.MOD, CompareResult.GREATER, builder().setModRevision(than));
    }

    /** Requires that the key is attached to the given lease, or to no lease if the ID is 0. */
    public T leaseIs(long lease) {
      return chosen(CompareTarget.LEASE, CompareResult.EQUAL, builder().setLease(lease));
    }

    /** Requires that the key's lease ID differs from the given ID. */
    public T leaseIsNot(long lease) {
      return chosen(CompareTarget.LEASE, CompareResult.NOT_EQUAL, builder().setLease(lease));
    }

    private Compare.Builder builder() {
      return Compare.newBuilder().setKey(Namespace.first(range)).setRangeEnd(Namespace.end(range));
    }

    private Compare.Builder value(Bytes value) {
      return builder().setValue(value.toByteString());
    }

    private T chosen(CompareTarget target, CompareResult result, Compare.Builder compare) {
      return chosen(new Condition(compare.setTarget(target).setResult(result).build(), () -> true));
    }
  }
}
