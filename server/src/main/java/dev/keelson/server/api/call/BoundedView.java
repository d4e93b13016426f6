package dev.keelson.server.api.call;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.ForwardingView;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;

/** A view whose answers, all together, hold no more than there is room for. Closes nothing. */
final class BoundedView extends ForwardingView {
  private final ReadMemory memory;

  BoundedView(ReadView view, ReadMemory memory) {
    super(view);
    this.memory = memory;
  }

  @Override
  public RangeOutcome range(RangeQuery query, ReadMemory asked) {
    return super.range(query, both(asked));
  }

  private ReadMemory both(ReadMemory asked) {
    return new ReadMemory() {
      @Override
      public void take(long bytes) {
        memory.take(bytes);
        asked.take(bytes);
      }

      @Override
      public boolean couldTake(long bytes) {
        return memory.couldTake(bytes) && asked.couldTake(bytes);
      }
    };
  }

  @Override
  public List<Bytes> attachedKeys(long lease, ReadMemory asked) {
    return super.attachedKeys(lease, both(asked));
  }

  @Override
  public void close() {}
}
