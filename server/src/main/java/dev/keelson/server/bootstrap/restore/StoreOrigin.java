package dev.keelson.server.bootstrap.restore;

import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.etcd.store.ChangeConsumer;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.StoreState;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.server.backup.EtcdImage;
import dev.keelson.server.backup.SavedStore;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.util.function.LongPredicate;

/** The store that a new one is made of. It is asked in the order of these methods. */
public interface StoreOrigin {
  long revision() throws IOException;

  /** 0 if nothing was ever compacted. */
  long compactedRevision() throws IOException;

  /** Tells the history, the oldest change first. */
  void changes(ChangeConsumer consumer) throws IOException;

  /**
   * All but the keys.
   *
   * @param hasKeys whether keys of the new store name a lease
   */
  StoreState state(LongPredicate hasKeys) throws IOException;

  /** The ID of its timeline; empty if it is not known. */
  String timeline() throws IOException;

  /** A database of etcd's. */
  record Database(EtcdStore store) implements StoreOrigin {
    @Override
    public String timeline() throws IOException {
      return EtcdImage.headOf(store).getTimeline().getId();
    }

    @Override
    public long revision() throws IOException {
      return store.revision();
    }

    @Override
    public long compactedRevision() throws IOException {
      return store.compactedRevision();
    }

    @Override
    public void changes(ChangeConsumer consumer) throws IOException {
      store.changes(consumer);
    }

    @Override
    public StoreState state(LongPredicate hasKeys) throws IOException {
      return store.state();
    }
  }

  /** The store of a Keelson member. */
  record Keelson(StoreContent content) implements StoreOrigin {
    /** A disk copy has the ID of the original, so the store cannot say. */
    @Override
    public String timeline() {
      return "";
    }

    @Override
    public long revision() {
      return content.revision();
    }

    @Override
    public long compactedRevision() {
      return Math.max(content.compactRevision(), 0);
    }

    @Override
    public void changes(ChangeConsumer consumer) throws IOException {
      content.forEachChange(
          (at, delete, keyValue) ->
              consumer.change(
                  new StoredChange(at.main(), at.sub(), delete, KeyValue.parseFrom(keyValue))));
    }

    @Override
    public StoreState state(LongPredicate hasKeys) {
      return EtcdImage.stateOf(content);
    }
  }

  /** A backup with the changes after it. */
  record Backup(SavedStore store) implements StoreOrigin {
    @Override
    public String timeline() {
      return store.timeline();
    }

    @Override
    public long revision() {
      return store.revision();
    }

    @Override
    public long compactedRevision() {
      return store.compactedRevision();
    }

    @Override
    public void changes(ChangeConsumer consumer) throws IOException {
      store.changes(consumer);
    }

    @Override
    public StoreState state(LongPredicate hasKeys) throws IOException {
      return store.state(hasKeys);
    }
  }
}
