package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.Change;
import dev.keelson.client.Changes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.WatchListener;
import dev.keelson.client.WatchSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * All changes of the store after one revision and up to another, read afterwards.
 *
 * @param to the last revision, which has a change
 */
record Past(long from, long to, List<Changes> all) {
  private static final long MOST_SECONDS = 120;

  static Past read(KeelsonClient client, long from, long to) throws Exception {
    var read = new ArrayList<Changes>();
    var complete = new CompletableFuture<List<Changes>>();
    var listener =
        new WatchListener() {
          @Override
          public void changed(Changes changes) {
            read.add(changes);
            if (changes.revision() >= to) {
              complete.complete(List.copyOf(read));
            }
          }

          @Override
          public void failed(RuntimeException failure) {
            complete.completeExceptionally(failure);
          }
        };
    var watcher =
        client.watches().listen(WatchSpec.of(KeyRange.all()).fromRevision(from + 1), listener);
    try {
      var past = new Past(from, to, complete.get(MOST_SECONDS, TimeUnit.SECONDS));
      past.isWhole();
      return past;
    } finally {
      watcher.close();
    }
  }

  /** Every revision has a change, so that a missing one shows at once. */
  private void isWhole() {
    assertThat(all.stream().map(Changes::revision))
        .containsExactlyElementsOf(LongStream.rangeClosed(from + 1, to).boxed().toList());
  }

  /** The changes of keys with the prefix, in order. */
  Stream<Change> of(String prefix) {
    return all.stream()
        .flatMap(changes -> changes.changes().stream())
        .filter(change -> change.key().utf8().startsWith(prefix));
  }
}
