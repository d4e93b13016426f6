package dev.keelson.cli.ctl.print;

import java.util.Iterator;

/**
 * A response with a list that may not fit in memory. The list is read once, while it is printed.
 *
 * @param <M> the response
 * @param <E> the elements of its list
 */
public interface Listing<M, E> extends Iterator<E> {
  /**
   * The response without its list. Fields that follow the list, such as the count of a range, are
   * set only after the last element was read.
   */
  M fields();

  static <M, E> Listing<M, E> of(M fields, Iterator<E> elements) {
    return new Listing<>() {
      @Override
      public M fields() {
        return fields;
      }

      @Override
      public boolean hasNext() {
        return elements.hasNext();
      }

      @Override
      public E next() {
        return elements.next();
      }
    };
  }
}
