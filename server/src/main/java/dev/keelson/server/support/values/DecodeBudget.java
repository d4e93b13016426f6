package dev.keelson.server.support.values;

/** Limits the tree that one value is decoded into, since a byte of input can become an object. */
final class DecodeBudget {
  static final int MAX_DEPTH = 100;
  static final int MAX_ELEMENTS = 200_000;

  private int elements;

  void chargeElement(int depth) throws UndecodableException {
    if (depth > MAX_DEPTH) {
      throw new UndecodableException("it is nested more than " + MAX_DEPTH + " levels deep");
    }
    if (++elements > MAX_ELEMENTS) {
      throw new UndecodableException("it has more than " + MAX_ELEMENTS + " elements");
    }
  }
}
