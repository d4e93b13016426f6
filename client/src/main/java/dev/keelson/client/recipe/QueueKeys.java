package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;

/** The prefixes of an {@link AcknowledgedQueue}. ADR 36 describes them. */
record QueueKeys(Bytes elements, Bytes claims, Bytes reserved, Bytes failed, Bytes undecodable) {
  static QueueKeys of(String name) {
    Bytes root = Bytes.of(name);
    return new QueueKeys(
        root.plus("/elements/"),
        root.plus("/claims/"),
        root.plus("/reserved/"),
        root.plus("/failed/"),
        root.plus("/undecodable/"));
  }

  /** For the key of a waiting or a reserved element, whose prefixes have the same length. */
  Bytes idOf(Bytes element) {
    return element.from(elements.size());
  }

  Bytes claimOf(Bytes element) {
    return claims.plus(idOf(element));
  }

  Bytes elementOf(Bytes claim) {
    return elements.plus(claim.from(claims.size()));
  }

  /**
   * Converts the ID of a lease to the tag of a reserved element, and back. The tag depends on the
   * queue, so that the lease does not also hold the element in an imported copy.
   */
  long leaseTag(long id) {
    return id ^ Integer.toUnsignedLong(reserved.utf8().hashCode());
  }

  Txn ifFree(KeyValue element) {
    return Txn.when(claimOf(element.key())).isAbsent().and(element.key()).isStill(element);
  }

  static Txn move(Txn condition, KeyValue stored, Bytes destination) {
    return condition.then(Delete.key(stored.key()), Put.of(destination, stored.value()));
  }

  static Get keysOf(Bytes prefix) {
    return Get.range(KeyRange.prefix(prefix)).keysOnly();
  }
}
