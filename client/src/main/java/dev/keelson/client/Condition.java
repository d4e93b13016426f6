package dev.keelson.client;

import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.Compare.CompareResult;
import dev.keelson.api.etcdserverpb.Compare.CompareTarget;

/** An immutable condition on a key or key range in a {@link Txn}. */
public final class Condition {
  private final Compare compare;

  private Condition(Compare compare) {
    this.compare = compare;
  }

  public static Chooser<Condition> on(String key) {
    return on(Bytes.of(key));
  }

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

  Compare compare() {
    return compare;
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

    public T exists() {
      return chosen(CompareTarget.VERSION, CompareResult.GREATER, builder().setVersion(0));
    }

    public T isAbsent() {
      return chosen(CompareTarget.VERSION, CompareResult.EQUAL, builder().setVersion(0));
    }

    /** Requires that the key has not been modified or deleted since {@code seen} was read. */
    public T isStill(KeyValue seen) {
      return modRevisionIs(seen.modRevision());
    }

    public T valueIs(Bytes value) {
      return chosen(CompareTarget.VALUE, CompareResult.EQUAL, value(value));
    }

    public T valueIs(String value) {
      return valueIs(Bytes.of(value));
    }

    public T valueIsNot(Bytes value) {
      return chosen(CompareTarget.VALUE, CompareResult.NOT_EQUAL, value(value));
    }

    public T valueIsLess(Bytes than) {
      return chosen(CompareTarget.VALUE, CompareResult.LESS, value(than));
    }

    public T valueIsGreater(Bytes than) {
      return chosen(CompareTarget.VALUE, CompareResult.GREATER, value(than));
    }

    public T versionIs(long version) {
      return chosen(CompareTarget.VERSION, CompareResult.EQUAL, builder().setVersion(version));
    }

    public T versionIsLess(long than) {
      return chosen(CompareTarget.VERSION, CompareResult.LESS, builder().setVersion(than));
    }

    public T versionIsGreater(long than) {
      return chosen(CompareTarget.VERSION, CompareResult.GREATER, builder().setVersion(than));
    }

    public T createRevisionIs(long revision) {
      return chosen(
          CompareTarget.CREATE, CompareResult.EQUAL, builder().setCreateRevision(revision));
    }

    public T createRevisionIsLess(long than) {
      return chosen(CompareTarget.CREATE, CompareResult.LESS, builder().setCreateRevision(than));
    }

    public T createRevisionIsGreater(long than) {
      return chosen(CompareTarget.CREATE, CompareResult.GREATER, builder().setCreateRevision(than));
    }

    public T modRevisionIs(long revision) {
      return chosen(CompareTarget.MOD, CompareResult.EQUAL, builder().setModRevision(revision));
    }

    public T modRevisionIsLess(long than) {
      return chosen(CompareTarget.MOD, CompareResult.LESS, builder().setModRevision(than));
    }

    public T modRevisionIsGreater(long than) {
      return chosen(CompareTarget.MOD, CompareResult.GREATER, builder().setModRevision(than));
    }

    public T leaseIs(long lease) {
      return chosen(CompareTarget.LEASE, CompareResult.EQUAL, builder().setLease(lease));
    }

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
      return chosen(new Condition(compare.setTarget(target).setResult(result).build()));
    }
  }
}
