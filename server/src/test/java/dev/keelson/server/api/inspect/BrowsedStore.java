package dev.keelson.server.api.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.WriteTxn;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.util.function.Consumer;
import java.util.function.Function;

/** A store that Inspect's handlers read directly. Strings stand for bytes, one per character. */
final class BrowsedStore implements AutoCloseable {
  final MvccStore store;
  AuthSession session = AuthState.INITIAL.anonymous();
  private long index;
  private long ticks;

  BrowsedStore(KvEngine engine) {
    this.store = MvccStore.open(engine, MvccConfig.defaults());
  }

  static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(ISO_8859_1));
  }

  static ByteString wire(String text) {
    return ByteString.copyFrom(text, ISO_8859_1);
  }

  static String text(ByteString bytes) {
    return bytes.toString(ISO_8859_1);
  }

  void write(Consumer<WriteTxn> changes) {
    var txn = store.begin();
    changes.accept(txn);
    txn.commit();
    store.commitBatch(new LogPosition(1, ++index));
  }

  void compact(long revision) {
    store.scheduleCompaction(revision);
    store.commitBatch(new LogPosition(1, ++index));
  }

  /** Makes one call, on a clock that advances with each look at the budget. */
  <R> R call(long steps, long bytes, Function<Inspection, R> handler) {
    try (var view = store.openView()) {
      var budget = new Budget(() -> ticks++, steps, bytes);
      var header = ResponseHeader.getDefaultInstance();
      return handler.apply(new Inspection(view, session, new Client("", ""), budget, header));
    }
  }

  <R> R call(Function<Inspection, R> handler) {
    return call(Integer.MAX_VALUE, Integer.MAX_VALUE, handler);
  }

  @Override
  public void close() {
    store.close();
  }
}
